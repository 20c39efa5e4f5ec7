// The dialog that produces a new record.
/** @import { Subject, Topic, Written } from '../types.js' */
import { ApiError, get, messageOf, post } from '../api.js';
import { base64, parseHex } from '../bytes.js';
import { openDialog, toast } from '../dialog.js';
import { sentence, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { redraw } from '../page.js';
import { field, notice, optionalNumber, options, partitionChoices, recordHref, valueOf } from '../widgets.js';

const SUBJECT_TIMEOUT_MS = 5000;

/** The clients that use each partitioner by default. */
const PARTITIONERS = new Map([['murmur2', 'Java and kafka-python'], ['crc32', 'librdkafka'], ['fnv1a', 'Sarama']]);

/** The choices of where a record goes. @param {Topic} topic @param {string} first the label of no choice */
export const placeOptions = (topic, first) => options([
    ['', first],
    ...topic.partitions.length > 1 ? [...PARTITIONERS].map(([name, clients]) => /** @type {[string, string]} */ ([name, `By the key, like ${clients}`])) : [],
    ...partitionChoices(topic),
]);

/** The parameters for one of placeOptions(). @param {string} place */
export const placeFields = (place) => (PARTITIONERS.has(place) ? { partitioner: place } : { partition: optionalNumber(place) });

/** @param {Topic} topic @param {Written} written */
export function tellWritten({ name, partitions }, { partition, offset, partitioner }) {
    const how = partitioner && partitions.length > 1 ? ` The key was hashed as in ${PARTITIONERS.get(partitioner)}.` : '';
    toast(html`Produced to <a href=${recordHref(name, partition, offset)}>partition ${partition}, offset ${offset}</a>.${how}`);
}

/** @param {string} lines */
function parseHeaders(lines) {
    return lines.split(/\r?\n/).filter((line) => line.trim()).map((line) => {
        const at = line.indexOf('=');
        if (at < 0) throw new Error(`The header "${line}" has no "=". Write name=value.`);
        return { key: line.slice(0, at).trim(), value: line.slice(at + 1).trim() };
    });
}

/** The subject whose schema encodes the key or the value. */
class SubjectChoice {
    exists = false;
    /** Why it is not known whether the subject exists. */
    problem = '';
    /** @type {string[]} */
    #messages = [];
    #part;
    #name;

    /** @param {'key' | 'value'} part @param {string} topic */
    constructor(part, topic) {
        this.#part = part;
        this.#name = `${topic}-${part}`;
    }

    async lookUp(name = this.#name) {
        this.#name = name;
        let found = null;
        let problem = '';
        try {
            if (name) found = /** @type {Subject} */ (await get('schema', { name }, AbortSignal.timeout(SUBJECT_TIMEOUT_MS)));
        } catch (error) {
            if (!(error instanceof ApiError && error.status === 404)) problem = messageOf(error);
        }
        if (name !== this.#name) return;
        [this.exists, this.problem, this.#messages] = [!!found, problem, found?.messages ?? []];
        redraw();
    }

    view() {
        const part = this.#part;
        const isOptional = part === 'key';
        const messages = this.#messages.map((name) => /** @type {[string, string]} */ ([name, name]));
        return html`
            <div class="fields">
                ${field(`Subject of the ${part}`, html`<input name="${part}_subject" ?required=${!isOptional} autocapitalize="off"
                    value=${this.exists || !isOptional ? this.#name : ''} placeholder=${isOptional ? 'none: the key is text' : nothing}
                    @change=${(/** @type {Event} */ event) => this.lookUp(valueOf(event))}>`)}
                ${messages.length > 1 ? field(`Message of the ${part}`, html`<select name="${part}_message">${options(messages)}</select>`) : nothing}
            </div>`;
    }
}

/** @param {string} format @param {string} value */
function valueFields(format, value) {
    if (format === 'null') return { value: null };
    return format === 'hex' ? { value_base64: base64(parseHex(value, 'The value')) } : { value };
}

/** @param {Topic} topic @param {() => void} changed @param {boolean} hasSchemas */
export async function produceRecord(topic, changed, hasSchemas) {
    const [key, value] = [new SubjectChoice('key', topic.name), new SubjectChoice('value', topic.name)];
    if (hasSchemas) await Promise.all([key.lookUp(), value.lookUp()]);
    // A record of plain text would stop the consumers of a topic that has a schema.
    let format = value.exists ? 'schema' : 'text';
    const doubt = value.problem || key.problem;
    /** @type {[string, string][]} */
    const bySchema = hasSchemas ? [['schema', 'JSON, encoded by a schema']] : [];

    openDialog({
        title: html`Produce to ${text(topic.name)}`,
        body: () => html`
            ${doubt ? notice('warn', html`The schema registry has not told whether this topic has a schema. ${sentence(doubt)}`) : nothing}
            ${field('Key', html`<input name="key" class="code" placeholder="null" autocapitalize="off">`)}
            ${field('Value', html`<textarea name="value" rows="6" ?disabled=${format === 'null'}></textarea>`)}
            <div class="fields">
                ${field('Format', html`<select @change=${(/** @type {Event} */ event) => { format = valueOf(event); redraw(); }}>
                    ${options([['text', 'Text or JSON'], ...bySchema, ['hex', 'Bytes, in hex'], ['null', 'Null (a tombstone)']], format)}</select>`)}
                ${field('Partition', html`<select name="place">${placeOptions(topic, 'By the key (automatic)')}</select>`)}
            </div>
            ${format === 'schema' ? value.view() : nothing}${hasSchemas ? key.view() : nothing}
            ${field('Headers', html`<textarea name="headers" rows="2" placeholder="name=value"></textarea>`, 'One on each line.')}`,
        action: () => ({ label: 'Produce' }),
        async submit(fields) {
            tellWritten(topic, await post('produce', {
                topic: topic.name, ...placeFields(fields.place), key: fields.key || null, headers: parseHeaders(fields.headers), ...valueFields(format, fields.value),
                value_subject: fields.value_subject, value_message: fields.value_message,
                ...fields.key_subject && { key_subject: fields.key_subject, key_message: fields.key_message },
            }));
            changed();
        },
    });
}
