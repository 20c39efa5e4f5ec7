// What each client of this broker has sent and got, and whether Apache Kafka 4 would serve it.
/** @import { Page, Resource } from '../page.js' */
/** @import { Finding, Report, ReportedClient, Verdict } from '../types.js' */
import { messageOf, post, remove } from '../api.js';
import { openDialog } from '../dialog.js';
import { count, sentence, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { href } from '../page.js';
import { badge, empty, failure, heading, list, loaded, muted, notice, pagedTable } from '../widgets.js';

const TONES = /** @type {const} */ ({ ok: 'good', unknown: 'warn', refused: 'bad' });
const WORST_FIRST = ['refused', 'unknown', 'ok'];

/** @param {Verdict} verdict */
const verdictBadge = (verdict) => badge(verdict, TONES[verdict]);

/** @param {string} id */
const clientId = (id) => (id ? text(id) : '(no client id)');

/** @param {ReportedClient} client */
const nameOf = (client) => clientId(client.client_ids.length === 1 ? client.client_ids[0] : client.client_id_pattern);

/** @param {ReportedClient} client */
const softwareOf = (client) => (client.software_name ? text(`${client.software_name} ${client.software_version ?? ''}`) : muted('–'));

/** @param {ReportedClient} client */
const keyOf = (client) => JSON.stringify([client.client_id_pattern, client.software_name, client.software_version]);

/** @param {string} note */
const noteView = (note) => html`<p class="muted">${sentence(note)}</p>`;

/** @param {Page} page @param {Finding[]} findings */
const findingsView = (page, findings) => html`
    <h2>Findings</h2>
    ${pagedTable(page, 'Findings', findings, (row) => row.text, [
        { title: 'Level', cell: (row) => (row.certain_loss ? badge('certain loss', 'bad') : badge('hint', 'warn')) },
        { title: 'Finding', cell: (row) => html`${sentence(row.text)} ${muted(sentence(row.remedy))}` },
    ])}`;

/** @param {Page} page @param {Report} report */
function overview(page, { clients, verdict, summary, notes, findings, as_version: release }) {
    const sorted = [...clients].sort((a, b) => WORST_FIRST.indexOf(a.verdict) - WORST_FIRST.indexOf(b.verdict));
    return html`
        <p class="lead muted">
            The APIs that each client of this broker used, the errors that it got, the bugs that its requests show, and whether Apache Kafka 4 would serve it.
            ${release ? `The broker emulates Kafka ${release}.` : nothing}
        </p>
        ${clients.length ? html`${notice(TONES[verdict], sentence(summary))}${pagedTable(page, 'Clients', sorted, keyOf, [
            { title: 'Client', cell: (row) => html`<a href=${href('report', { client: keyOf(row) })}>${nameOf(row)}</a>` },
            { title: 'Software', cell: softwareOf },
            { title: 'Requests', kind: 'number minor', cell: (row) => count(row.request_count) },
            { title: 'Errors', kind: 'number', cell: (row) => count(row.error_count) },
            { title: 'Kafka 4', cell: (row) => verdictBadge(row.verdict) },
        ])}` : empty('No client was recorded', 'Run your clients while recording is on. Odradek’s own commands are left out.')}
        ${findings.length ? findingsView(page, findings) : nothing}
        ${notes.length ? html`<h2>Notes</h2>${notes.map(noteView)}` : nothing}`;
}

/** @param {Page} page @param {ReportedClient} client */
const clientView = (page, client) => html`
    <p class="lead">
        ${muted('Software:')} ${softwareOf(client)}<br>${muted('First client ids:')} ${list(client.client_ids, clientId)}
        ${client.legacy_client_ids.length ? html`<br>${muted('Old versions came from:')} ${list(client.legacy_client_ids, clientId)}` : nothing}
    </p>
    ${client.findings.map((finding) => notice(TONES[finding.verdict], sentence(finding.text)))}
    <h2>Requests</h2>
    ${pagedTable(page, 'Requests', client.requests, (row) => `${row.api} ${row.version}`, [
        { title: 'API', cell: (row) => row.api },
        { title: 'Version', kind: 'number', cell: (row) => `v${row.version}` },
        { title: 'Requests', kind: 'number', cell: (row) => count(row.count) },
        { title: 'Kafka 4', cell: (row) => verdictBadge(row.verdict) },
    ])}
    <h2>Errors</h2>
    ${client.errors.length ? pagedTable(page, 'Errors', client.errors, (row) => `${row.api} ${row.error} ${row.detail}`, [
        { title: 'API', cell: (row) => row.api ?? muted('–') },
        { title: 'Error', cell: (row) => html`${text(row.error)} ${row.detail ? html`<small class="muted">${text(row.detail)}</small>` : nothing}` },
        { title: 'Count', kind: 'number', cell: (row) => count(row.count) },
    ]) : empty('No error was recorded')}`;

/** @param {Page} page */
export function reportPage(page) {
    page.title = 'Client report';
    /** @type {Resource<Report>} */
    const report = page.watch('report');
    let problem = '';

    /** @param {boolean} recording */
    async function setRecording(recording) {
        problem = await post('report', { recording }).then(() => '', messageOf);
        await report.refresh();
    }

    const clear = () => openDialog({
        title: 'Clear the report?',
        body: () => html`<p>This broker forgets what it has recorded. It cannot be undone.</p>`,
        action: () => ({ label: 'Clear report', danger: true }),
        async submit() {
            await remove('report', {});
            await report.refresh();
        },
    });

    /** @param {Report} data */
    function actions({ brokers, clients }) {
        const isOn = brokers.some(({ state }) => state === 'recording');
        return html`
            <button class=${isOn ? '' : 'primary'} @click=${() => setRecording(!isOn)}>${isOn ? 'Stop recording' : 'Start recording'}</button>
            <button class="danger" ?disabled=${!clients.length} @click=${clear}>Clear</button>`;
    }

    return () => {
        const chosen = report.data?.clients.find((client) => keyOf(client) === page.get('client'));
        return html`
            ${chosen ? heading(nameOf(chosen), nothing, html`<a href=${href('report')}>Client report</a>`) : heading('Client report', report.data && actions(report.data))}
            ${failure(problem)}
            ${loaded(report, (data) => (chosen ? clientView(page, chosen) : overview(page, data)))}`;
    };
}
