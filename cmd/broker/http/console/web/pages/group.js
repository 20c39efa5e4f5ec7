// One group: why it may read nothing, its lag, its members and its offsets.
/** @import { Page, Resource } from '../page.js' */
/** @import { Finding, Group, GroupPartition, Member } from '../types.js' */
import { count, digits, sentence, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { href } from '../page.js';
import { badge, empty, folded, heading, list, loaded, muted, pagedTable, recordHref, stats, topicLink } from '../widgets.js';
import { deleteGroup, offsetTitle, removeMember, resetOffsets } from './group_dialogs.js';
import { stateBadge } from './groups.js';
import { lagChart } from './lag_chart.js';

const FINDINGS_SHOWN = 8;

/** The title of each kind of finding, the worst first. Those that are also the state of a healthy group are calm. */
const FINDINGS = new Map([
    ['no_leader', { title: 'A partition has no leader', isCalm: false }],
    ['missing_topic', { title: 'The topic does not exist', isCalm: false }],
    ['awaited_member', { title: 'The group waits for a member', isCalm: false }],
    ['not_ready', { title: 'The topology is not ready', isCalm: false }],
    ['open_transaction', { title: 'An open transaction holds records back', isCalm: false }],
    ['deleted_records', { title: 'The records have been deleted', isCalm: false }],
    ['out_of_range', { title: 'The committed offset is out of range', isCalm: false }],
    ['empty_topic', { title: 'The topic has no records', isCalm: false }],
    ['idle_member', { title: 'A member has no partition', isCalm: false }],
    ['no_offset', { title: 'The group has no committed offset', isCalm: false }],
    ['rebalancing', { title: 'The group is rebalancing', isCalm: false }],
    ['skipped_records', { title: 'The group has skipped records', isCalm: true }],
    ['at_end', { title: 'The group is at the end', isCalm: true }],
    ['nothing_committed', { title: 'The lag has no committed record', isCalm: true }],
    ['no_members', { title: 'No consumer is running', isCalm: true }],
]);

/** @param {Page} page */
export function groupPage(page) {
    const id = (page.title = page.get('id'));
    /** @type {Resource<Group>} */
    const group = page.watch('group', () => ({ id }));

    /** @param {Group} data */
    const actions = (data) => html`
        <button @click=${() => resetOffsets(group, data)}>Reset offsets</button>
        <button class="danger" @click=${() => deleteGroup(data)}>Delete group</button>`;

    return () => html`
        ${heading(html`${text(id)} ${group.data ? stateBadge(group.data.state) : nothing}`, group.data && actions(group.data), html`<a href="#/groups">Groups</a>`)}
        ${loaded(group, (data) => html`
            ${findingsView(data, (topic) => resetOffsets(group, data, topic), (member) => removeMember(group, data, member))}
            ${stats([
                ['Lag', count(data.lag)], ['Members', count(data.members.length)], ['Type', data.type],
                ['Assignor', text(data.assignor || '–')], ['Coordinator', data.coordinator === null ? '–' : `node ${data.coordinator}`],
            ])}
            ${data.lag === null && !data.history.length ? nothing : lagChart(data.history)}
            <h2>Members</h2>${membersView(page, data)}
            <h2>Offsets</h2>${offsetsView(page, data)}`)}`;
}

/** @param {Group} group @param {(topic: string) => void} reset @param {(member: string) => void} remove */
function findingsView({ findings }, reset, remove) {
    if (!findings.length) return nothing;
    /** @param {Finding} finding */
    function remedy({ kind, topic, member, similar }) {
        if (kind === 'awaited_member' && member) return html`<button @click=${() => remove(member)}>Remove member…</button>`;
        if (similar) return html`<a class="button" href=${href('topic', { name: similar })}>Open ${text(similar, 40)}</a>`;
        if (kind === 'no_leader') return html`<a class="button" href="#/cluster">Show the cluster</a>`;
        if (kind === 'open_transaction') return html`<a class="button" href="#/transactions">Show transactions</a>`;
        if (['at_end', 'skipped_records', 'no_offset', 'out_of_range'].includes(kind)) return html`<button @click=${() => reset(topic ?? '')}>${kind === 'at_end' ? 'Read again…' : 'Set the offsets…'}</button>`;
        return nothing;
    }
    /** @param {Finding} finding */
    const item = (finding) => html`
        <li class="notice ${FINDINGS.get(finding.kind)?.isCalm ? 'plain' : 'warn'}">
            <div><strong>${FINDINGS.get(finding.kind)?.title}</strong><p>${sentence(finding.text)}</p></div>${remedy(finding)}
        </li>`;
    const kinds = [...FINDINGS.keys()];
    const sorted = findings.toSorted((one, other) => kinds.indexOf(one.kind) - kinds.indexOf(other.kind));
    return folded(sorted, FINDINGS_SHOWN, (some) => html`<ul class="findings" aria-label="Why a consumer may read nothing">${some.map(item)}</ul>`);
}

/** @param {Member} member */
function assignmentView({ assignment }) {
    if (!assignment.length) return badge('no partition', 'warn');
    const topics = [...new Set(assignment.map(({ topic }) => topic))];
    return list(topics, (name) => html`${topicLink(name)} ${muted(html`[${list(assignment.filter(({ topic }) => topic === name), ({ partition }) => partition, 12)}]`)}`);
}

/** @param {Page} page @param {Group} group */
function membersView(page, { members }) {
    if (!members.length) return empty('No members');
    return pagedTable(page, 'Members', members, (member) => member.id, [
        { title: 'Client id', cell: (member) => html`${text(member.client_id)}<small class="muted minor">${text(member.instance_id ?? member.id)}</small>` },
        { title: 'Host', cell: (member) => text(member.host.replace(/^\//, '')) },
        { title: 'Subscription', kind: 'minor', cell: (member) => list(member.subscription, topicLink) },
        { title: 'Assignment', cell: assignmentView },
    ]);
}

/** @param {Page} page @param {Group} group */
function offsetsView(page, { type, members, partitions }) {
    if (!partitions.length) return empty('No partitions', 'The group has no assignment and no committed offsets.');
    const most = partitions.reduce((max, { lag }) => Math.max(max, lag ?? 0), 1);
    /** The members of a share group share a partition. @param {GroupPartition} row */
    function readers(row) {
        if (row.member === null) return muted('none');
        if (type !== 'share') return text(row.client_id || row.member);
        const sharing = members.filter(({ assignment }) => assignment.some(({ topic, partition }) => topic === row.topic && partition === row.partition));
        return list(sharing, (member) => text(member.client_id || member.id), 3);
    }
    return pagedTable(page, 'Offsets', partitions, (row) => `${row.topic} ${row.partition}`, [
        { title: 'Topic', cell: (row) => topicLink(row.topic) },
        { title: 'Partition', kind: 'number', cell: (row) => row.partition },
        { title: type === 'share' ? 'Members' : 'Member', kind: 'minor', cell: readers },
        { title: 'Start', kind: 'number minor', cell: (row) => digits(row.start) },
        {
            title: offsetTitle(type),
            kind: 'number',
            cell: ({ topic, partition, committed, start, lag }) => (committed !== null && committed >= (start ?? 0) && lag
                ? html`<a href=${recordHref(topic, partition, committed)} title="Show the record at this offset">${committed}</a>`
                : digits(committed)),
        },
        { title: 'End', kind: 'number minor', cell: (row) => digits(row.end) },
        { title: 'Lag', kind: 'number', cell: ({ lag }) => html`${count(lag)}<progress class="lag minor" aria-hidden="true" max=${most} value=${lag ?? 0}></progress>` },
    ]);
}
