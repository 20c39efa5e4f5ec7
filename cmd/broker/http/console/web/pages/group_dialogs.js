// The dialogs that change a group.
/** @import { Resource } from '../page.js' */
/** @import { Group, Reset, TopicRow, View } from '../types.js' */
import { get, messageOf, post, remove } from '../api.js';
import { openDialog, toast } from '../dialog.js';
import { count, counted, digits, sentence, text } from '../format.js';
import { html, nothing } from '../lit.js';
import { href, redraw } from '../page.js';
import { PAGE_ROWS, failure, field, list, notice, optionalNumber, options, table } from '../widgets.js';

/** The most that the broker lists at once. */
const TOPICS_OFFERED = 1000;

/** A share group commits no offsets. @param {string} type */
export const offsetTitle = (type) => (type === 'share' ? 'Share start offset' : 'Committed');

/** @param {Group} group */
const stopMembersFirst = ({ members }) => notice('warn', html`
    Stop the group's consumers first: ${list(members, (member) => text(member.client_id))}.
    One that ends without leaving the group stays a member until its session times out.`);

/** @param {Group} group */
export function deleteGroup(group) {
    const [state, config] = group.type === 'share' ? ['start offsets and acknowledgements', 'share.auto.offset.reset'] : ['committed offsets', 'auto.offset.reset'];
    openDialog({
        title: html`Delete ${text(group.id)}?`,
        body: () => html`
            <p>This deletes the group's ${state}. Its next consumer starts where <code>${config}</code> says. It cannot be undone.</p>
            ${group.members.length ? stopMembersFirst(group) : nothing}`,
        action: () => ({ label: 'Delete group', danger: true }),
        async submit() {
            await remove('group', { id: group.id });
            toast(html`Deleted the group ${text(group.id)}.`);
            location.hash = href('groups');
        },
    });
}

/** @param {Resource<Group>} live @param {Group} group @param {string} member its id */
export function removeMember(live, group, member) {
    const name = group.members.find(({ id }) => id === member)?.client_id || member;
    openDialog({
        title: html`Remove ${text(name)} from ${text(group.id)}?`,
        body: () => html`
            <p>The other members get the partitions of <code>${text(member)}</code>, and read again what it has not committed.
            If its consumer still runs, it joins again.</p>`,
        action: () => ({ label: 'Remove member', danger: true }),
        async submit() {
            await remove('group/member', { id: group.id, member });
            toast(html`Removed ${text(name)}.`);
            live.refresh();
        },
    });
}

/** The parameter "to". @param {Record<string, string>} fields */
function targetOf({ to, number, time }) {
    if (to === 'time') return `@${new Date(time).getTime()}`;
    return to === 'offset' ? number : to === 'back' ? `-${number}` : to;
}

/** The topics of a group, and then the others, in which it may get offsets before it first reads them. */
class TopicChoice {
    #own;
    /** @type {string[]} */
    #others = [];
    /** @type {View} */
    #remark = nothing;

    /** @param {Group} group */
    constructor({ partitions }) {
        this.#own = new Set(partitions.map((row) => row.topic));
        this.#loadOthers();
    }

    async #loadOthers() {
        try {
            /** @type {{total: number, topics: TopicRow[]}} */
            const { total, topics } = await get('topics', { limit: TOPICS_OFFERED });
            this.#others = topics.map(({ name }) => name).filter((name) => !this.#own.has(name));
            if (total > topics.length) this.#remark = sentence(`These are the first ${count(topics.length)} topics. \`odradek group reset-offsets\` takes any.`);
        } catch (error) {
            this.#remark = failure(messageOf(error));
        }
        redraw();
    }

    /** @param {string} chosen */
    view(chosen) {
        /** @param {Iterable<string>} names */
        const choices = (names) => [...names].map((name) => html`<option value=${name} .selected=${name === chosen}>${name}</option>`);
        return field('Topic', html`
            <select name="topic" ?required=${!this.#own.size}>
                <option value="">${this.#own.size ? 'All topics of the group' : 'Choose a topic'}</option>${choices(this.#own)}
                <optgroup label="Other topics" ?hidden=${!this.#others.length}>${choices(this.#others)}</optgroup>
            </select>`, this.#remark === nothing ? undefined : this.#remark);
    }
}

/**
 * The first submit is a dry run. The second commits the offsets that it showed; any edit in between asks for a new dry run.
 * @param {Resource<Group>} live tells when the members have left @param {Group} group
 */
export function resetOffsets(live, group, topic = '') {
    const topics = new TopicChoice(group);
    const choice = { topic, to: 'start' };
    /** @type {Reset | null} */
    let plan = null;
    let edits = 0;

    /** @param {Event} event */
    function edited(event) {
        const { name, value } = /** @type {HTMLInputElement} */ (event.target);
        if (name === 'topic' || name === 'to') choice[name] = value;
        plan = null;
        edits++;
        redraw();
    }

    const inputs = () => html`
        <div class="fields" @input=${edited}>
            ${topics.view(choice.topic)}
            ${field('Partition', html`<input name="partition" type="number" min="0" placeholder="all" ?disabled=${!choice.topic}>`)}
            ${field('Reset to', html`<select name="to">${options([
                ['start', 'The start'], ['end', 'The end'], ['offset', 'An offset'], ['back', 'Some records before the end'], ['time', 'A time'],
            ], choice.to)}</select>`)}
            ${choice.to === 'offset' ? field('Offset', html`<input name="number" type="number" min="0" required>`) : nothing}
            ${choice.to === 'back' ? field('Records', html`<input name="number" type="number" min="1" required>`) : nothing}
            ${choice.to === 'time' ? field('Time', html`<input name="time" type="datetime-local" step="1" required>`) : nothing}
        </div>`;

    openDialog({
        title: html`Reset the offsets of ${text(group.id)}`,
        body: () => html`
            ${inputs()}
            ${plan ? planView(plan, group.type) : html`<p class="muted">A dry run shows the new offsets first, and changes nothing.</p>`}
            ${live.data?.members.length ? stopMembersFirst(live.data) : nothing}`,
        action: () => (plan ? { label: 'Reset offsets', danger: true, disabled: !!live.data?.members.length || !plan.partitions.length } : { label: 'Dry run' }),
        async submit(fields) {
            if (!plan) {
                const request = { id: group.id, topic: fields.topic || undefined, partition: optionalNumber(fields.partition), to: targetOf(fields) };
                const editsBefore = edits;
                /** @type {Reset} */
                const result = await post('group/reset', { ...request, partial: true, dry_run: true });
                if (edits === editsBefore) plan = result;
                return 'stay';
            }
            const offsets = plan.partitions.map((row) => `${row.topic}:${row.partition}:${row.target}`).join(',');
            /** @type {Reset} */
            const { partitions } = await post('group/reset', { id: group.id, offsets, dry_run: false });
            toast(`Reset the offsets of ${counted(partitions.length, 'partition')}.`);
            live.refresh();
        },
    });
}

/** @param {Reset} reset @param {string} type */
const planView = ({ partitions, left_out: leftOut }, type) => html`
    ${leftOut.length ? notice('warn', sentence(`The reset leaves out ${counted(leftOut.length, 'partition')}. ${leftOut.slice(0, 3).join(' ')}`)) : nothing}
    ${table('Dry run', partitions.slice(0, PAGE_ROWS), (row) => `${row.topic} ${row.partition}`, [
        { title: 'Partition', cell: (row) => text(`${row.topic}-${row.partition}`) },
        { title: offsetTitle(type), kind: 'number', cell: (row) => digits(row.committed) },
        { title: 'New offset', kind: 'number', cell: (row) => html`<b>${digits(row.target)}</b>` },
        { title: 'New lag', kind: 'number', cell: (row) => count(row.lag) },
    ])}
    <p class="muted">Nothing has changed yet. The reset affects ${counted(partitions.length, 'partition')}.</p>`;
