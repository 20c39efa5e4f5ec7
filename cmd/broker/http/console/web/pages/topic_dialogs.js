// The dialogs that change a topic.
/** @import { Config, Topic } from '../types.js' */
import { post, remove } from '../api.js';
import { openDialog, toast } from '../dialog.js';
import { counted, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { href, redraw } from '../page.js';
import { field, notice, optionalNumber, options, partitionChoices, valueOf } from '../widgets.js';

/** @param {Topic} topic @param {string} first the label of no choice @param {string} [chosen] */
export const partitionOptions = (topic, first, chosen) => options([['', first], ...partitionChoices(topic)], chosen);

/** @param {Topic} topic */
const cleanupPolicy = ({ configs }) => configs.find(({ name }) => name === 'cleanup.policy');

/** @param {Topic} topic */
export const isCompacted = (topic) => !!cleanupPolicy(topic)?.value?.includes('compact');

/** @param {string} topic @param {string} loss what the dialog may do to the schemas */
const schemasWarning = (topic, loss) => (topic === '_schemas' ? notice('bad', html`
    The schema registry keeps its schemas in this topic. ${loss} Consumers cannot decode a record whose schema is lost, in any topic.`) : nothing);

/** @param {string} [name] @param {() => void} [created] */
export function createTopic(name = '', created) {
    openDialog({
        title: 'Create a topic',
        body: () => html`
            ${field('Name', html`<input name="name" value=${name} required maxlength="249" autocapitalize="off">`, 'Letters, digits, ".", "_" and "-".')}
            <div class="fields">
                ${field('Partitions', html`<input name="partitions" type="number" min="1" placeholder="broker's default">`)}
                ${field('Replication factor', html`<input name="replicas" type="number" min="1" placeholder="broker's default">`)}
            </div>
            ${field('Cleanup policy', html`<select name="policy">${options([
                ['', "Broker's default"], ['delete', 'Delete old records'], ['compact', 'Compact: keep the last record of each key'], ['compact,delete', 'Both'],
            ])}</select>`)}`,
        action: () => ({ label: 'Create' }),
        async submit(fields) {
            await post('topics', {
                name: fields.name, partitions: optionalNumber(fields.partitions), replication_factor: optionalNumber(fields.replicas), cleanup_policy: fields.policy || undefined,
            });
            location.hash = href('topic', { name: fields.name });
            created?.();
        },
    });
}

/** @param {Topic} topic @param {Config} config @param {() => void} changed */
export function editConfig({ name: topic, id }, { name, value, source, documentation }, changed) {
    openDialog({
        title: html`Change <code>${name}</code>`,
        body: () => html`
            <p>${documentation}</p>
            ${name === 'cleanup.policy' ? schemasWarning(topic, 'With delete, it loses the schemas that are older than the retention.') : nothing}
            ${field('Value', html`<input name="value" class="code" value=${/topic/i.test(source) ? value ?? '' : ''} placeholder=${value ?? ''} autocapitalize="off">`,
                "Leave it empty for the broker's default.")}`,
        action: () => ({ label: 'Save' }),
        async submit(fields) {
            const config = { topic, topic_id: id, name };
            await (fields.value ? post('topic/config', { ...config, value: fields.value }) : remove('topic/config', config));
            toast(html`Changed <code>${name}</code>.`);
            changed();
        },
    });
}

/** @param {Topic} topic */
export function deleteTopic({ name, id }) {
    let typed = '';
    openDialog({
        title: html`Delete ${text(name)}?`,
        body: () => html`
            <p>This deletes the topic, all its records, and the offsets that groups have committed for it. It cannot be undone.</p>
            ${schemasWarning(name, 'Without the topic, it loses all subjects and versions.')}
            ${field('Type the name of the topic', html`<input autocapitalize="off" @input=${(/** @type {Event} */ event) => { typed = valueOf(event); redraw(); }}>`)}`,
        action: () => ({ label: 'Delete topic', danger: true, disabled: typed !== name }),
        async submit() {
            await remove('topic', { name, topic_id: id });
            toast(html`Deleted the topic ${text(name)}.`);
            location.hash = href('topics');
        },
    });
}

/** @param {Topic} topic @param {Config} policy @param {() => void} changed */
function explainPolicy(topic, policy, changed) {
    openDialog({
        title: html`The records of ${text(topic.name)} cannot be deleted`,
        body: () => html`
            <p>Its <code>cleanup.policy</code> is <code>${policy.value || 'empty'}</code>, and Kafka deletes records only if that has <code>delete</code>.
            With <code>compact,delete</code>, records also expire after <code>retention.ms</code>.</p>
            <p>To delete one key of a compacted topic, produce a tombstone for it.</p>`,
        action: () => ({ label: 'Change cleanup.policy…' }),
        async submit() {
            editConfig(topic, policy, changed);
        },
    });
}

/** @param {Topic} topic @param {boolean} hasGaps whether some offsets are no records @param {() => void} changed @param {{partition: number, before: number}} [preset] */
export function deleteRecords(topic, hasGaps, changed, preset) {
    const policy = cleanupPolicy(topic);
    if (policy && !policy.value?.includes('delete')) return explainPolicy(topic, policy, changed);
    let partition = String(preset?.partition ?? '');
    let before = String(preset?.before ?? '');

    function affected() {
        const limit = partition && before ? Number(before) : Infinity;
        const rows = topic.partitions.filter((row) => !partition || row.partition === Number(partition));
        if (rows.some((row) => row.start === null || row.end === null)) return 'an unknown number of records';
        return (hasGaps ? 'up to ' : '') + counted(rows.reduce((sum, row) => sum + Math.max(0, Math.min(row.end ?? 0, limit) - (row.start ?? 0)), 0), 'record');
    }

    openDialog({
        title: html`Delete records of ${text(topic.name)}?`,
        body: () => html`
            <p>Kafka deletes only from the start of a partition. The other records keep their offsets.</p>
            <div class="fields">
                ${field('Partition', html`<select @change=${(/** @type {Event} */ event) => { partition = valueOf(event); redraw(); }}>
                    ${partitionOptions(topic, 'All partitions', partition)}</select>`)}
                ${partition ? field('Before offset', html`<input type="number" min="0" placeholder="the end" value=${before}
                    @input=${(/** @type {Event} */ event) => { before = valueOf(event); redraw(); }}>`) : nothing}
            </div>
            ${schemasWarning(topic.name, 'It loses the schemas in these records.')}
            ${notice('warn', `This deletes ${affected()}${partition && before ? '' : ', and any that have arrived since'}. It cannot be undone.`)}`,
        action: () => ({ label: 'Delete records', danger: true }),
        async submit() {
            await post('records/delete', {
                topic: topic.name, topic_id: topic.id, partition: optionalNumber(partition), before: partition ? optionalNumber(before) : undefined,
            });
            toast('Deleted the records.');
            changed();
        },
    });
}
