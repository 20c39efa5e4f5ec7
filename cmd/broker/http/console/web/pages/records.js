// The records of a topic: browse, search and follow. The whole query is in the address.
/** @import { Page } from '../page.js' */
/** @import { Data, KafkaRecord, Topic } from '../types.js' */
import { getBytes, messageOf } from '../api.js';
import { DataViewer, preview } from '../data_viewer.js';
import { copy, toast } from '../dialog.js';
import { exportRecords } from '../download.js';
import { count, counted, dateTime, size, text } from '../format.js';
import { html, nothing, repeat } from '../lit.js';
import { act, redraw } from '../page.js';
import { MAX_RECORDS, RecordFeed, idOf } from '../record_feed.js';
import { badge, empty, failure, fieldsOf, list, loading, muted, notice, optionalNumber, options, recordHref } from '../widgets.js';
import { resendRecord } from './resend_dialog.js';
import { deleteRecords, isCompacted, partitionOptions } from './topic_dialogs.js';

/** Consumers with read_committed do not get such a record. @param {KafkaRecord} record */
function outcomeBadge({ transaction }) {
    if (transaction === 'aborted') return html`${badge('aborted', 'bad')} `;
    if (transaction === 'open') return html`${badge('open transaction', 'warn')} `;
    return transaction === 'unknown' ? html`${badge('outcome unknown')} ` : nothing;
}

/** The choice in the form for a parameter "from". @param {string} from */
const startOf = (from) => (from === '' || from === 'start' ? from : from.startsWith('@') ? 'time' : 'offset');

/** The ways to search. Each is a parameter of the address. @type {[string, string][]} */
const SEARCHES = [['text', 'Contains'], ['key', 'Key is'], ['field', 'Field is']];

/** @param {string} search "customer.city=Bonn", or only the path of a field that has to exist */
function fieldFilter(search) {
    const [, field, value] = /^([^=]*)==?(.*)$/s.exec(search) ?? [];
    if (field === undefined) return { field: search.trim() || undefined };
    return { field: field.trim(), field_value: value.trim().replace(/^'(.*)'$/s, (_, string) => JSON.stringify(string)) };
}

const FIELD_FORM = html`Write a path and a whole value, such as <code>customer.city=Bonn</code> or <code>items[0].price=9.5</code>.
    There are no other operators than <code>=</code>, and capitals count.`;

/** @param {Page} page */
export function recordsTab(page) {
    const topicName = page.get('name');
    let start = startOf(page.get('from'));
    let by = SEARCHES.find(([name]) => page.get(name))?.[0] ?? 'text';
    let ending = new AbortController();
    let following = new AbortController();
    /** The records that are open. @type {WeakMap<KafkaRecord, RecordDetails>} */
    const opened = new WeakMap();
    let feed = openFeed();

    function openFeed() {
        ending.abort();
        ending = new AbortController();
        const [partition, from, key, search, isolation] = ['partition', 'from', 'key', 'text', 'isolation'].map((name) => page.get(name) || undefined);
        const query = { topic: topicName, partition: optionalNumber(partition), from, key, text: search, ...fieldFilter(page.get('field')), isolation };
        const next = new RecordFeed({ ...query, decode: page.session.has_schemas }, AbortSignal.any([page.signal, ending.signal]));
        next.readMore();
        if (page.get('live') && !from) next.follow((following = new AbortController()).signal);
        return next;
    }

    const reload = () => void (feed = openFeed());

    /** Whether some offsets are known to be no records. @param {Topic} topic */
    const hasGaps = (topic) => isCompacted(topic) || feed.hasTransactions;

    /** @param {Event} event */
    function apply(event) {
        event.preventDefault();
        const fields = fieldsOf(/** @type {HTMLFormElement} */ (event.currentTarget));
        const isNewStart = fields.start !== start;
        start = fields.start;
        by = fields.by;
        redraw();
        const isTyped = start === 'offset' || start === 'time';
        if (isTyped && (isNewStart || !fields[start])) return;
        const from = start === 'time' ? `@${new Date(fields.time).getTime()}` : isTyped ? fields.offset : start;
        page.set({
            partition: fields.partition, from, isolation: fields.isolation ?? '', open: '', live: from ? '' : page.get('live'),
            key: '', text: '', field: '', [by]: fields.search,
        });
        reload();
    }

    /** Leaving the search field must not start the search again. @param {Event} event */
    function changed(event) {
        if (!(event.target instanceof HTMLInputElement && event.target.name === 'search')) apply(event);
    }

    /** @param {Event} event */
    function searchEdited(event) {
        const input = /** @type {HTMLInputElement} */ (event.target);
        if (!input.value && feed.isSearch) input.form?.requestSubmit();
    }

    function toggleLive() {
        following.abort();
        if (page.get('live')) return page.set({ live: '' });
        start = '';
        page.set({ live: 'true', from: '' });
        reload();
    }

    /** @param {Topic} topic */
    function form(topic) {
        const from = page.get('from');
        const time = /^@\d+$/.test(from) ? dateTime(Number(from.slice(1))).slice(0, 19).replace(' ', 'T') : '';
        return html`
            <form class="bar toolbar" @submit=${apply} @change=${changed} autocomplete="off" spellcheck="false">
                <select name="partition" aria-label="Partition">${partitionOptions(topic, 'All partitions', page.get('partition'))}</select>
                <select name="start" aria-label="Start">${options([['', 'Newest first'], ['start', 'From the start'], ['offset', 'From an offset'], ['time', 'From a time']], start)}</select>
                ${start === 'offset' ? html`<input name="offset" type="number" min="0" aria-label="Offset" placeholder="Offset" value=${startOf(from) === 'offset' ? from : ''}>` : nothing}
                ${start === 'time' ? html`<input name="time" type="datetime-local" step="1" aria-label="Time" value=${time}>` : nothing}
                <div class="joined grow">
                    <select name="by" aria-label="Search by">${options(SEARCHES, by)}</select>
                    <input name="search" type="search" aria-label="Search records" placeholder=${by === 'field' ? 'customer.city=Bonn' : 'Search records'}
                        value=${page.get(by)} @input=${searchEdited}>
                    <button>Show</button>
                </div>
                <label class="check" title="Hides the records of open and aborted transactions">
                    <input type="checkbox" name="isolation" value="read_committed" ?checked=${!!page.get('isolation')}>Committed only</label>
                <button type="button" class="live" aria-pressed=${!!page.get('live')} @click=${toggleLive}>Live</button>
            </form>`;
    }

    /** @param {Topic} topic @param {KafkaRecord} record */
    function row(topic, record) {
        const id = idOf(record);
        if (page.get('open') === id && !opened.has(record)) opened.set(record, new RecordDetails(topicName, record));
        const details = opened.get(record);
        const toggle = () => {
            opened.delete(record);
            page.set({ open: details ? '' : id });
        };
        const deleteUpTo = () => deleteRecords(topic, hasGaps(topic), reload, { partition: record.partition, before: record.offset + 1 });
        const resend = () => resendRecord(topic, record, reload).catch((error) => toast(failure(messageOf(error))));
        return html`
            <li class="record">
                <button class="record-row" aria-expanded=${!!details} @click=${toggle}>
                    <span class="position"><span class="muted">${record.partition}:</span>${record.offset}</span>
                    <span class="time muted">${dateTime(record.timestamp)}</span>
                    <span class="key">${preview(record.key)}</span>
                    <span class="value">${outcomeBadge(record)}${preview(record.value, 'null (tombstone)')}</span>
                    <span class="size muted">${record.value ? size(record.value.size) : ''}</span>
                </button>
                ${details?.view(topic.internal ? null : { resend, deleteUpTo })}
            </li>`;
    }

    function none() {
        if (feed.error || (feed.isSearch && feed.remaining !== 0)) return nothing;
        if (feed.isReading) return loading;
        if (page.get('live')) return empty('Waiting for records', 'New ones appear here as they arrive.');
        if (feed.isSearch) return empty('No record matches', page.get('field') ? FIELD_FORM : nothing);
        if (feed.offline.length) return empty('No records can be read');
        if (page.get('isolation')) return empty('No committed records', html`An <a href="#/transactions">open transaction</a> holds back the records behind it, too.`);
        return empty(feed.isForwards ? 'No records from here on' : 'No records', 'Produce one, or turn on Live to wait for one.');
    }

    /** @param {Topic} topic */
    const view = (topic) => html`
        ${form(topic)}${failure(feed.error)}${offlineNotice(feed)}${feed.isSearch ? searchProgress(feed, hasGaps(topic) ? 'offset' : 'record') : nothing}
        ${feed.records.length ? html`
            <div class="card">
                <div class="record-row titles" aria-hidden="true"><span>Partition:offset</span><span>Time</span><span>Key</span><span>Value</span><span class="size">Size</span></div>
                <ol aria-label="Records">${repeat(feed.records, idOf, (record) => row(topic, record))}</ol>
            </div>
            ${footer(feed, topicName, !!page.get('live'))}` : none()}`;

    return { view, reload, hasGaps };
}

/** @param {RecordFeed} feed */
const offlineNotice = ({ offline }) =>
    (offline.length ? notice('plain', html`The records of the offline partition${offline.length > 1 ? 's' : ''} ${list(offline, String)} are missing here.`) : nothing);

/** @param {RecordFeed} feed @param {string} unit */
function searchProgress(feed, unit) {
    const { advanced, remaining } = feed;
    const total = advanced + (remaining ?? 0);
    const found = `${count(feed.found)} found`;
    return html`
        <div class="bar progress">
            <progress aria-label="Search progress" max="1" value=${remaining === null ? 0 : 1 - remaining / (total || 1)}></progress>
            <span role="status">${remaining === null ? (feed.isReading ? 'Searching…' : 'Stopped')
                : remaining ? `Searched ${count(advanced)} of ${counted(total, unit)}: ${found}` : `Searched to the end: ${found}`}</span>
            ${feed.remaining === 0 ? nothing
                : html`<button @click=${() => (feed.isReading ? feed.stopReading() : feed.readMore())}>${feed.isReading ? 'Stop' : 'Search further'}</button>`}
        </div>`;
}

/** @param {RecordFeed} feed @param {string} topic @param {boolean} isLive */
function footer(feed, topic, isLive) {
    const exportListed = () => exportRecords(topic, feed.isForwards ? [...feed.records] : feed.records.toReversed()).catch((error) => toast(failure(messageOf(error))));
    const hasMore = !isLive && !feed.hasGap && (feed.isForwards || !!feed.remaining);
    return html`
        <div class="pager">
            ${muted([
                counted(feed.records.length, 'record') + '.',
                feed.hasDropped ? `The list keeps ${MAX_RECORDS} at most.` : '',
                feed.hasSkipped ? 'Records arrive faster than it shows them, so it has left some out.' : '',
                feed.remaining === 0 && !feed.hasGap && !isLive ? (feed.isForwards ? 'There are no newer ones.' : 'There are no older ones.') : '',
            ].join(' '))}
            <button class="quiet" @click=${exportListed}>Export</button>
            ${hasMore ? html`<button aria-busy=${feed.isReading} @click=${() => feed.readMore()}>${feed.isForwards ? 'Load newer' : 'Load older'}</button>` : nothing}
        </div>`;
}

class RecordDetails {
    /** The header whose value is shown in full. @type {DataViewer | null} */
    #header = null;

    /** @param {string} topic @param {KafkaRecord} record */
    constructor(topic, record) {
        this.topic = topic;
        this.record = record;
        this.key = this.#viewer('Key', record.key, 'key');
        this.value = this.#viewer('Value', record.value, 'value');
    }

    /** @param {string} label @param {Data | null} data @param {string} part @param {number} [index] */
    #viewer(label, data, part, index) {
        const { topic, record: { partition, offset } } = this;
        const fileName = `${topic}-${partition}-${offset}.${part}`;
        const decoded = data?.decoded;
        const fetchAll = () => getBytes('record', { topic, partition, offset, part, index, decode: decoded && true });
        if (decoded) return new DataViewer(`${label}, by the ${decoded.type} schema ${decoded.schema}`, decoded, `${fileName}.json`, fetchAll);
        return data && new DataViewer(label, data, fileName, fetchAll);
    }

    #headers() {
        const { headers, header_count: total } = this.record;
        if (!total) return nothing;
        return html`
            <section class="data" aria-label="Headers">
                <div class="bar"><h3>Headers</h3>${muted(headers.length < total ? `the first ${headers.length} of ${count(total)}` : total)}</div>
                <dl class="headers">${headers.map(({ key, value }, index) => html`
                    <dt>${value ? html`<button class="link" @click=${act(() => (this.#header = this.#viewer(`Header ${key}`, value, 'header', index)))}>${text(key || '""')}</button>` : text(key)}</dt>
                    <dd>${preview(value)}</dd>`)}
                </dl>
            </section>
            ${this.#header?.view()}`;
    }

    /** @param {{resend: () => void, deleteUpTo: () => void} | null} actions null for an internal topic */
    view(actions) {
        const { partition, offset, timestamp } = this.record;
        return html`
            <div class="details">
                <div class="parts">
                    ${this.value?.view()}
                    ${this.key || this.record.header_count ? html`<div class="side">${this.key?.view()}${this.#headers()}</div>` : nothing}
                </div>
                <div class="bar">
                    ${muted(`Partition ${partition}, offset ${offset}, timestamp ${timestamp}`)}
                    <span class="grow"></span>
                    ${actions ? html`<button class="quiet" @click=${actions.resend}>Edit and send again</button>` : nothing}
                    <button class="quiet" @click=${() => copy(new URL(recordHref(this.topic, partition, offset), location.href).href)}>Copy link</button>
                    ${actions ? html`<button class="quiet danger" @click=${actions.deleteUpTo}>Delete up to here</button>` : nothing}
                </div>
            </div>`;
    }
}
