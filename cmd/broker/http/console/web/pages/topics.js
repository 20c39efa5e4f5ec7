// The list of topics. The broker filters it and sends a page at a time.
/** @import { Page, Resource } from '../page.js' */
/** @import { TopicRow } from '../types.js' */
import { byteRate, count, rate, size } from '../format.js';
import { html, nothing } from '../lit.js';
import { PAGE_ROWS, badge, empty, filterInput, firstRow, heading, loaded, muted, pager, table, topicLink } from '../widgets.js';
import { createTopic } from './topic_dialogs.js';

/** @param {Page} page */
export function topicsPage(page) {
    page.title = 'Topics';
    /** @type {Resource<{total: number, topics: TopicRow[]}>} */
    const topics = page.watch('topics', () => ({ filter: page.get('filter'), offset: firstRow(page, 'offset'), limit: PAGE_ROWS, internal: !!page.get('internal') }));
    const refresh = () => topics.refresh();
    const filter = filterInput(page, 'Filter topics', refresh);

    function toggleInternal() {
        page.set({ internal: page.get('internal') ? '' : 'true', offset: '' });
        refresh();
    }

    const none = () => (page.get('filter')
        ? empty('No topic matches the filter')
        : empty('No topics yet', html`Create one here, or <a href="#/">connect a producer</a>.`));

    return () => html`
        ${heading(html`Topics ${topics.data ? muted(count(topics.data.total)) : nothing}`, html`<button class="primary" @click=${() => createTopic()}>Create topic</button>`)}
        <div class="bar toolbar">
            ${filter}
            <label class="check"><input type="checkbox" .checked=${!!page.get('internal')} @change=${toggleInternal}>Internal topics</label>
        </div>
        ${loaded(topics, (data) => html`${data.total ? topicsTable(data.topics) : none()}${pager(page, 'offset', data.total, refresh)}`)}`;
}

/** @param {TopicRow[]} topics */
const topicsTable = (topics) => html`${table('Topics', topics, (topic) => topic.name, [
    {
        title: 'Name',
        cell: (topic) => html`${topicLink(topic.name)}
            ${topic.internal ? badge('internal') : nothing}
            ${topic.offline ? badge(`${topic.offline} offline`, 'bad') : nothing}
            ${topic.under_replicated ? badge(`${topic.under_replicated} under-replicated`, 'warn') : nothing}`,
    },
    { title: 'Partitions', kind: 'number minor', cell: (topic) => count(topic.partitions) },
    { title: 'Replicas', kind: 'number minor', cell: (topic) => count(topic.replication_factor) },
    { title: 'Records', kind: 'number', cell: (topic) => count(topic.records) },
    { title: 'Size', kind: 'number', cell: (topic) => size(topic.bytes) },
    { title: 'Records in', kind: 'number minor', cell: (topic) => (topic.records_per_s ? rate(topic.records_per_s) : muted(rate(topic.records_per_s))) },
    { title: 'Bytes in', kind: 'number minor', cell: (topic) => (topic.bytes_per_s ? byteRate(topic.bytes_per_s) : muted(byteRate(topic.bytes_per_s))) },
])}<p class="muted footnote">The number of records includes the markers of transactions, and records that compaction has removed.</p>`;
