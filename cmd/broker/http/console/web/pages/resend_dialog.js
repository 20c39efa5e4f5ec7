// The dialog that produces an edited copy of a record.
/** @import { Data, KafkaRecord, RecordStep, Topic } from '../types.js' */
import { getBytes, post } from '../api.js';
import { base64, bytesOf, utf8OrNull } from '../bytes.js';
import { DataEditor } from '../data_editor.js';
import { openDialog } from '../dialog.js';
import { size, text } from '../format.js';
import { html, repeat } from '../lit.js';
import { act } from '../page.js';
import { field, valueOf } from '../widgets.js';
import { placeFields, placeOptions, tellWritten } from './produce_dialog.js';

/** In base64, a record of this size fits into a request to the console. */
const RECORD_BYTES_MAX = 1 << 20;
/** The console limits the number of JSON values in a request. */
const HEADERS_MAX = 200;

/** The list has only the beginning of long keys, values and headers. @param {string} topic @param {KafkaRecord} listed */
async function wholeRecord(topic, { partition, offset, key, value, header_count: headerCount }) {
    if ((key?.size ?? 0) + (value?.size ?? 0) > RECORD_BYTES_MAX || headerCount > HEADERS_MAX) {
        throw new Error(`The page edits records of up to ${size(RECORD_BYTES_MAX)} and ${HEADERS_MAX} headers. Use \`odradek consume -f json\` and \`odradek produce --json\`.`);
    }
    /** @type {RecordStep} */
    const { records: [record] } = await post('records', { topic, partition, from: String(offset), limit: 1, whole: true });
    if (record?.offset !== offset) throw new Error(`The record ${partition}:${offset} has been deleted.`);
    if (record.headers.length < record.header_count || record.headers.some((header) => header.key_cut || header.value?.cut)) {
        throw new Error(`The headers of record ${partition}:${offset} are too large for the page. Use \`odradek consume -f json\`.`);
    }
    return record;
}

/** @param {Data | null} data @param {string | null} [decoded] */
const editorOf = (data, decoded) => new DataEditor(data && bytesOf(data), decoded);

/** @param {string} name @param {Uint8Array | null} bytes */
const bytesField = (name, bytes) => (bytes ? { [`${name}_base64`]: base64(bytes) } : { [name]: null });

/** @param {Topic} topic @param {KafkaRecord} listed @param {() => void} changed */
export async function resendRecord(topic, listed, changed) {
    const { partition, offset } = listed;
    const record = await wholeRecord(topic.name, listed);
    /** @param {'key' | 'value'} part */
    const partEditor = async (part) =>
        editorOf(record[part], listed[part]?.decoded && utf8OrNull(await getBytes('record', { topic: topic.name, partition, offset, part, decode: true })));
    const [key, value] = await Promise.all([partEditor('key'), partEditor('value')]);
    const headers = record.headers.map((header) => ({ name: header.key, editor: editorOf(header.value) }));

    /** @param {string} label @param {DataEditor} editor @param {number} rows */
    const partView = (label, editor, rows) => html`
        <div class="edited-part"><b>${label}</b>${editor.formatView(label)}${editor.textView(label, rows)}</div>`;

    /** @param {typeof headers[0]} header @param {number} index */
    const headerView = (header, index) => html`
        <div class="edited-header">
            <input class="code" aria-label="Header ${index + 1}: name" placeholder="name" autocapitalize="off" value=${header.name}
                @input=${(/** @type {Event} */ event) => { header.name = valueOf(event); }}>
            ${header.editor.textView(`Header ${index + 1}`, 1)}${header.editor.formatView(`Header ${index + 1}`)}
            <button type="button" class="quiet" aria-label="Remove header ${index + 1}" @click=${act(() => headers.splice(index, 1))}>Remove</button>
        </div>`;

    /** @param {'key' | 'value'} part @param {DataEditor} editor */
    const partFields = (part, editor) => ({
        ...bytesField(part, editor.bytes(`The ${part}`)), [`${part}_schema_of`]: editor.needsSchema ? `${partition}:${offset}` : undefined,
    });

    openDialog({
        title: html`Send record ${partition}:${offset} of ${text(topic.name)} again`,
        body: () => html`
            ${partView('Key', key, 1)}${partView('Value', value, 8)}
            <div class="edited-part">
                <b>Headers</b>
                <button type="button" class="quiet" @click=${act(() => headers.push({ name: '', editor: new DataEditor(new Uint8Array()) }))}>Add header</button>
                ${repeat(headers, (header) => header, headerView)}
            </div>
            ${field('Partition', html`<select name="place">${placeOptions(topic, key.isEdited ? 'By the key (automatic)' : `The same (${partition})`)}</select>`,
                'The copy gets a new offset and timestamp. The original stays.')}`,
        action: () => ({ label: 'Produce' }),
        async submit(fields) {
            tellWritten(topic, await post('produce', {
                // The producer of the original may have a partitioner of its own.
                topic: topic.name, ...(fields.place || key.isEdited ? placeFields(fields.place) : { partition }),
                ...partFields('key', key), ...partFields('value', value),
                headers: headers.map(({ name, editor }) => ({ key: name, ...bytesField('value', editor.bytes(`The header "${name}"`)) })),
            }));
            changed();
        },
    });
}
