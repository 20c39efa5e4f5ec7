// The brokers, the partitions that need attention, and the metadata quorum.
/** @import { Page, Resource } from '../page.js' */
/** @import { Broker, Cluster, Quorum } from '../types.js' */
import { count, digits, sentence, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { badge, empty, heading, leaderOf, loaded, muted, notice, pagedTable, problemList, replicaBadges, stats, table, topicLink } from '../widgets.js';

/** @param {Page} page */
export function clusterPage(page) {
    page.title = 'Cluster';
    /** @type {Resource<Cluster>} */
    const cluster = page.watch('cluster');
    return () => html`${heading('Cluster')}${loaded(cluster, (data) => clusterView(page, data))}`;
}

/** Only a quorum can fence a broker. @param {Broker} broker @param {number[]} down */
function stateOf({ id, fenced }, down) {
    if (fenced) return badge('fenced', 'bad');
    return down.includes(id) ? badge('not responding', 'bad') : badge('running', 'good');
}

/** @param {Page} page @param {Cluster} cluster */
const clusterView = (page, { cluster_id, node_id, brokers, down, partitions, problems, problem_count, notes, unhealthy, unhealthy_count, quorum }) => html`
    ${problem_count ? problemList({ problems, problem_count }) : notice('good', `Every partition ${notes.length ? 'that was checked ' : ''}has a leader, and all replicas are in sync.`)}
    ${notes.map((note) => notice('plain', sentence(note)))}
    ${stats([['Brokers', count(brokers.length)], ['Partitions', count(partitions)], ['Cluster id', html`<code>${text(cluster_id)}</code>`]])}
    <h2>Brokers</h2>
    ${table('Brokers', brokers, (broker) => broker.id, [
        { title: 'Node', cell: ({ id }) => html`${id} ${id === node_id ? html`<span class="muted minor">(this one)</span>` : nothing}` },
        { title: 'State', cell: (broker) => stateOf(broker, down) },
        { title: 'Address', cell: ({ address }) => html`<code>${text(address)}</code>` },
        brokers.some(({ rack }) => rack) && { title: 'Rack', kind: 'minor', cell: ({ rack }) => text(rack ?? '–') },
        { title: 'Leaders', kind: 'number', cell: ({ leaders }) => count(leaders) },
        { title: 'Replicas', kind: 'number minor', cell: ({ replicas }) => count(replicas) },
    ])}
    ${unhealthy.length ? html`
        <h2>Offline and under-replicated partitions ${unhealthy_count > unhealthy.length ? muted(`the first ${unhealthy.length} of ${count(unhealthy_count)}`) : nothing}</h2>
        ${pagedTable(page, 'Unhealthy partitions', unhealthy, (row) => `${row.topic} ${row.partition}`, [
            { title: 'Topic', cell: (row) => topicLink(row.topic) },
            { title: 'Partition', cell: (row) => row.partition },
            { title: 'Leader', cell: (row) => leaderOf(row, down) },
            { title: 'Replicas', cell: (row) => replicaBadges(row, down) },
        ])}` : nothing}
    <h2>Metadata quorum ${quorum ? muted(`epoch ${quorum.epoch}, high watermark ${quorum.high_watermark}`) : nothing}</h2>
    ${quorum ? quorumView(quorum, down) : empty('The quorum is unknown', 'It has no leader, or you may not describe the cluster.')}`;

/** @param {Quorum} quorum @param {number[]} down */
const quorumView = ({ nodes }, down) => table('Quorum', nodes, (node) => `${node.id} ${node.role}`, [
    { title: 'Node', cell: (node) => node.id },
    { title: 'Role', cell: ({ id, role }) => (down.includes(id) ? badge(`${role}: down`, 'bad') : badge(role, role === 'leader' ? 'good' : 'plain')) },
    { title: 'End offset', kind: 'number', cell: (node) => digits(node.end) },
    { title: 'Lag', kind: 'number', cell: (node) => count(node.lag) },
]);
