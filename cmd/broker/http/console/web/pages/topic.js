// One topic: its figures, and tabs for records, partitions and configs.
/** @import { Page, Resource } from '../page.js' */
/** @import { Config, Topic } from '../types.js' */
import { byteRate, count, digits, duration, rate, size, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { href } from '../page.js';
import {
    badge, empty, filterInput, groupLink, heading, leaderOf, list, loaded, muted, pagedTable, problemList, recordHref, replicaBadges, stats, table,
} from '../widgets.js';
import { produceRecord } from './produce_dialog.js';
import { recordsTab } from './records.js';
import { createTopic, deleteRecords, deleteTopic, editConfig, isCompacted } from './topic_dialogs.js';

/** @param {Page} page */
export function topicPage(page) {
    const name = (page.title = page.get('name'));
    const tab = ['partitions', 'configs'].includes(page.get('tab')) ? page.get('tab') : '';
    /** @type {Resource<Topic>} */
    const topic = page.watch('topic', () => ({ name }));
    const configFilter = filterInput(page, 'Filter configs');
    /** Made when the topic is known to exist. @type {ReturnType<typeof recordsTab> | null} */
    let records = null;
    /** The records are read anew when this changes: the topic's id, and its offline partitions. */
    let recordsOf = '';
    /** A config keeps its row while the page is open, also if a change gives it another rank. @type {Map<string, number>} */
    const ranks = new Map();

    function changed() {
        topic.refresh();
        records?.reload();
    }

    /** Markers of transactions, and records that compaction has removed, are counted because they have offsets. @param {Topic} data */
    const hasGaps = (data) => records?.hasGaps(data) ?? isCompacted(data);

    /** @param {Topic} data */
    const actions = (data) => html`
        <button class="primary" @click=${() => produceRecord(data, changed, page.session.has_schemas)}>Produce record</button>
        <button @click=${() => deleteRecords(data, hasGaps(data), changed)}>Delete records</button>
        <button class="danger" @click=${() => deleteTopic(data)}>Delete topic</button>`;

    /** @param {string} id @param {string} label */
    const tabLink = (id, label) => html`<a href=${href('topic', { name, tab: id })} aria-current=${id === tab ? 'page' : nothing}>${label}</a>`;

    /** @param {Topic} data */
    function tabView(data) {
        if (tab === 'partitions') return partitionsView(page, data);
        if (tab === 'configs') {
            for (const config of data.configs) ranks.set(config.name, ranks.get(config.name) ?? rank(config));
            const edit = data.internal ? null : (/** @type {Config} */ config) => editConfig(data, config, changed);
            return html`<div class="bar toolbar">${configFilter}</div>${configsView(data.configs, ranks, page.get('filter'), edit)}`;
        }
        const source = `${data.id} ${data.partitions.filter(({ end }) => end === null).map(({ partition }) => partition)}`;
        if (recordsOf !== source) records?.reload();
        recordsOf = source;
        return (records ??= recordsTab(page)).view(data);
    }

    return () => html`
        ${heading(html`${text(name)} ${topic.data?.internal ? badge('internal') : nothing}`, topic.data && !topic.data.internal ? actions(topic.data) : nothing, html`<a href="#/topics">Topics</a>`)}
        ${loaded(topic, (data) => html`
            ${problemList(data)}
            ${stats([
                ['Records', `${data.records && hasGaps(data) ? 'up to ' : ''}${count(data.records)}`], ['Size', size(data.bytes)], ['Partitions', count(data.partitions.length)],
                ['Records in', rate(data.records_per_s)], ['Bytes in', byteRate(data.bytes_per_s)], ['Groups', groupsView(data)],
            ])}
            <nav class="tabs" aria-label="Topic">${tabLink('', 'Records')}${tabLink('partitions', 'Partitions')}${tabLink('configs', 'Configs')}</nav>
            ${tabView(data)}`)}
        ${topic.error?.status === 404 ? html`<button @click=${() => createTopic(name, changed)}>Create this topic</button>` : nothing}`;
}

/** The broker looks through the groups only for a moment. @param {Topic} topic */
function groupsView({ groups, has_all_groups: hasAll }) {
    if (hasAll) return list(groups, groupLink, 3);
    return groups.length ? html`${list(groups, groupLink, 3)}${muted(', perhaps others')}` : muted('not known');
}

/** @param {Page} page @param {Topic} topic */
const partitionsView = (page, topic) => pagedTable(page, 'Partitions', topic.partitions, (row) => row.partition, [
    { title: 'Partition', cell: ({ partition }) => html`<a href=${href('topic', { name: topic.name, partition })}>${partition}</a>` },
    { title: 'Leader', cell: (row) => leaderOf(row, topic.down) },
    { title: 'Replicas', cell: (row) => replicaBadges(row, topic.down) },
    { title: 'Start offset', kind: 'number', cell: (row) => digits(row.start) },
    { title: 'End offset', kind: 'number', cell: (row) => digits(row.end) },
    {
        title: 'Last stable offset',
        kind: 'number minor',
        cell: ({ partition, stable_end: stable, end }) => (stable !== null && end !== null && stable < end
            ? html`${badge('open transaction', 'warn')} <a href=${recordHref(topic.name, partition, stable)}>${stable}</a>`
            : digits(stable)),
    },
    { title: 'Size', kind: 'number minor', cell: (row) => size(row.bytes) },
]);

/** "604800000" is easier to read as "7 d". @param {Config} config */
function readable({ name, value }) {
    const number = Number(value);
    if (!/\.(ms|bytes)$/.test(name) || !value) return '';
    if (number >= 2 ** 62 || (number === -1 && name.startsWith('retention'))) return 'no limit';
    if (name.endsWith('.ms')) return number >= 60_000 ? duration(number) : '';
    return number >= 1024 ? size(number) : '';
}

/** The topic's own configs come first, then the broker's, then defaults. @param {Config} config */
const rank = (config) => (config.is_default ? 2 : /topic/i.test(config.source) ? 0 : 1);

/** @param {Config[]} configs @param {Map<string, number>} ranks @param {string} filter @param {((config: Config) => void) | null} edit */
function configsView(configs, ranks, filter, edit) {
    const shown = configs
        .filter(({ name, documentation }) => `${name} ${documentation}`.toLowerCase().includes(filter.toLowerCase()))
        .sort((one, other) => Number(ranks.get(one.name)) - Number(ranks.get(other.name)) || one.name.localeCompare(other.name));
    if (!shown.length) return empty(filter ? 'No config matches the filter' : 'No configs to show', filter ? '' : 'They need the permission DescribeConfigs on the topic.');
    return table('Configs', shown, (config) => config.name, [
        { title: 'Config', kind: 'wide', cell: (config) => html`<code>${config.name}</code><small class="muted">${config.documentation}</small>` },
        {
            title: 'Value',
            cell: (config) => html`<code>${text(config.value ?? 'null')}</code>
                ${edit ? html`<button class="link" aria-label="Change ${config.name}" @click=${() => edit(config)}>Change</button>` : nothing}<small class="muted">${readable(config)}</small>`,
        },
        { title: 'Source', kind: 'minor', cell: (config) => (config.is_default ? muted('default') : badge(config.source.toLowerCase().replaceAll('_', ' '), rank(config) ? 'plain' : 'good')) },
    ]);
}
