// Open transactions, and the records that they hold back.
/** @import { Page, Resource } from '../page.js' */
/** @import { HeldPartition, Transaction } from '../types.js' */
import { post } from '../api.js';
import { openDialog, toast } from '../dialog.js';
import { age, count, duration, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { href } from '../page.js';
import { badge, empty, heading, incompleteNotice, list, loaded, muted, notice, pagedTable, recordHref } from '../widgets.js';

/** @param {Page} page */
export function transactionsPage(page) {
    page.title = 'Transactions';
    /** @type {Resource<{transactions: Transaction[], incomplete: string[]}>} */
    const open = page.watch('transactions');

    /** One that is being committed or aborted ends by itself. @param {Transaction} row */
    const stateView = (row) => html`
        ${row.hanging ? badge('hanging', 'bad') : badge(row.state)}
        ${row.hanging || row.state === 'Ongoing' ? html`<button class="danger" @click=${() => abort(row, () => open.refresh())}>Abort</button>` : nothing}`;

    /** @param {Transaction[]} transactions */
    const view = (transactions) => html`
        ${transactions.some(({ hanging }) => hanging) ? notice('warn', 'No coordinator will end a hanging transaction. It holds consumers back until you abort it.') : nothing}
        ${pagedTable(page, 'Transactions', transactions, (row) => `${row.producer_id} ${row.hanging} ${row.partitions[0]?.topic} ${row.partitions[0]?.partition}`, [
            {
                title: 'Transactional id',
                cell: (row) => html`${row.transactional_id === null ? muted('unknown') : text(row.transactional_id)}
                    <small class="muted">producer ${row.producer_id}, epoch ${row.producer_epoch}</small>`,
            },
            { title: 'State', cell: stateView },
            { title: 'Partitions', cell: (row) => list(row.partitions, partitionLink) },
            { title: 'Records held back', kind: 'number', cell: (row) => count(heldBack(row)) },
            { title: 'Open for', kind: 'number minor', cell: (row) => age(row.start) },
            { title: 'Timeout', kind: 'number minor', cell: (row) => duration(row.timeout_ms) },
        ])}`;

    return () => html`
        ${heading('Open transactions')}
        <p class="lead muted">A consumer with <code>isolation.level=read_committed</code> reads nothing past the first record of an open transaction.</p>
        ${loaded(open, ({ transactions, incomplete }) => html`
            ${incompleteNotice(incomplete)}
            ${transactions.length ? view(transactions) : empty(incomplete.length ? 'No open transaction is known' : 'No transaction is open')}`)}`;
}

/** Null if it is not known for a partition. @param {Transaction} transaction */
const heldBack = ({ partitions }) =>
    (partitions.some(({ held_back }) => held_back === null) ? null : partitions.reduce((sum, { held_back }) => sum + (held_back ?? 0), 0));

/** @param {HeldPartition} held */
const partitionLink = ({ topic, partition, first_offset: first }) =>
    html`<a href=${first === null || first < 0 ? href('topic', { name: topic, partition }) : recordHref(topic, partition, first)}>${text(`${topic}-${partition}`)}</a>`;

/** @param {Transaction} transaction @param {() => void} changed */
function abort({ transactional_id: id, producer_id, start, partitions }, changed) {
    // A hanging transaction is listed for each of its partitions.
    const which = id === null ? { topic: partitions[0].topic, partition: partitions[0].partition, producer_id } : { transactional_id: id, start: start ?? undefined };
    openDialog({
        title: html`Abort the transaction of ${id === null ? `producer ${producer_id}` : text(id)}?`,
        body: () => html`
            <p>Consumers that read committed records will never see its records in ${list(partitions, partitionLink)}. It cannot be undone.</p>
            ${id === null ? nothing : html`<p>If its producer still runs, it is fenced: its next request fails, and the application must create a new producer.</p>`}`,
        action: () => ({ label: 'Abort transaction', danger: true }),
        async submit() {
            await post('transactions/abort', which);
            toast('Aborted the transaction.');
            changed();
        },
    });
}
