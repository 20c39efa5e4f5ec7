// The parts that several pages share.
/** @import { Page, Resource } from './page.js' */
/** @import { Problems, Replicas, Topic, View } from './types.js' */
import { count, sentence, text } from './format.js';
import { html, nothing, repeat } from './lit.js';
import { href, redraw } from './page.js';

export const PAGE_ROWS = 100;

/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/** @param {View} label @param {Tone} [tone] */
export const badge = (label, tone = 'plain') => html`<span class="badge ${tone}">${label}</span>`;

/** @param {View} content */
export const muted = (content) => html`<span class="muted">${content}</span>`;

/** @param {Tone} tone @param {View} content */
export const notice = (tone, content) => html`<div class="notice ${tone}" role=${tone === 'bad' ? 'alert' : nothing}>${content}</div>`;

/** @param {string} message */
export const failure = (message) => (message ? notice('bad', sentence(message)) : nothing);

/** @param {View} title @param {View} [hint] */
export const empty = (title, hint) => html`<div class="empty"><strong>${title}</strong><p>${hint}</p></div>`;

export const loading = html`<div class="empty loading" role="status">Loading…</div>`;

/** @param {string} name */
export const topicLink = (name) => html`<a href=${href('topic', { name })}>${text(name)}</a>`;

/** @param {string} id */
export const groupLink = (id) => html`<a href=${href('group', { id })}>${id ? text(id) : '(empty id)'}</a>`;

/** The record at this offset, and those after it. @param {string} name @param {number} partition @param {number} offset */
export const recordHref = (name, partition, offset) => href('topic', { name, partition, from: offset, open: `${partition}:${offset}` });

/** @template T @param {T[]} items @param {(item: T) => View} view */
export function list(items, view, limit = 5) {
    if (!items.length) return muted('–');
    return html`${items.slice(0, limit).map((item, index) => html`${index ? ', ' : ''}${view(item)}`)}${
        items.length > limit ? muted(` and ${count(items.length - limit)} more`) : nothing}`;
}

/** The replicas of a partition. The metadata may still call one in sync whose broker is down. @param {Replicas} partition @param {number[]} down */
export const replicaBadges = ({ replicas, isr, suspect }, down) => replicas.map((id) => {
    if (suspect.includes(id)) return badge(`${id}: suspect`, 'bad');
    if (down.includes(id)) return badge(`${id}: down`, 'bad');
    return isr.includes(id) ? badge(id) : badge(`${id}: out of sync`, 'warn');
});

/** A list whose end opens on a click. @template T @param {T[]} items @param {number} shown @param {(items: T[]) => View} view */
export const folded = (items, shown, view, total = items.length) => html`
    ${view(items.slice(0, shown))}
    ${total > shown ? html`
        <details>
            <summary>${count(total - shown)} more</summary>${view(items.slice(shown))}
            ${total > items.length ? muted(`${count(total - items.length)} of them are not listed.`) : nothing}
        </details>` : nothing}`;

const PROBLEMS_SHOWN = 5;

/** @param {Problems} found */
export function problemList({ problems, problem_count: total }) {
    /** @param {string[]} some */
    const view = (some) => html`<ul aria-label="Problems">${some.map((problem) => html`<li>${sentence(problem)}</li>`)}</ul>`;
    return total ? notice('warn', folded(problems, PROBLEMS_SHOWN, view, total)) : nothing;
}

/** @param {string[]} reasons */
export const incompleteNotice = (reasons) => (reasons.length ? notice('warn', sentence(`This list may be incomplete. ${reasons.join(' ')}`)) : nothing);

/** @param {Replicas} partition @param {number[]} down */
export function leaderOf({ leader }, down) {
    if (leader === null) return badge('offline', 'bad');
    return down.includes(leader) ? badge(`${leader}: down`, 'bad') : leader;
}

/** @param {Topic} topic @returns {[number, string][]} */
export const partitionChoices = ({ partitions }) => partitions.map(({ partition, end }) => [partition, `Partition ${partition}${end === null ? ' (offline)' : ''}`]);

/** @param {[string, View][]} figures */
export const stats = (figures) => html`<dl class="stats">${figures.map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

/** @param {View} title @param {View} [actions] @param {View} [parent] */
export const heading = (title, actions, parent) => html`
    <div class="heading">
        <div>${parent ? html`<div class="parent">${parent}</div>` : nothing}<h1>${title}</h1></div>
        <div class="actions">${actions}</div>
    </div>`;

/** The view of the data, or why there is none. @template T @param {Resource<T>} resource @param {(data: T) => View} view */
export function loaded({ data, error }, view) {
    const message = error ? `${error.message} ${data ? 'This page shows what it knew last, and keeps trying.' : ''}` : '';
    return html`${failure(message)}${data ? view(data) : error ? nothing : loading}`;
}

/**
 * `kind` has the column's classes: "number" aligns it right, "minor" hides it on a phone.
 * @template T
 * @typedef {{title: string, cell: (row: T) => View, kind?: string}} Column
 */

/** @template T @param {string} label @param {T[]} rows @param {(row: T) => unknown} key @param {(Column<T> | false)[]} columns */
export function table(label, rows, key, columns) {
    const shown = columns.filter((column) => column !== false);
    return html`
        <div class="card scroll"><table aria-label=${label}>
            <thead><tr>${shown.map(({ title, kind }) => html`<th scope="col" class=${kind ?? ''}>${title}</th>`)}</tr></thead>
            <tbody>${repeat(rows, key, (row) => html`<tr>${shown.map(({ cell, kind }) => html`<td class=${kind ?? ''}>${cell(row)}</td>`)}</tr>`)}</tbody>
        </table></div>`;
}

/** The first row to show, from a parameter of the address. @param {Page} page @param {string} name */
export const firstRow = (page, name) => Math.max(0, Math.floor(Number(page.get(name))) || 0);

/** @param {Page} page @param {string} name of the parameter @param {number} total @param {() => void} [changed] */
export function pager(page, name, total, changed) {
    const first = firstRow(page, name);
    if (total <= PAGE_ROWS && !first) return nothing;
    /** @param {number} row */
    const turn = (row) => () => {
        page.set({ [name]: row > 0 ? row : '' });
        changed?.();
    };
    return html`
        <div class="pager">
            ${muted(`${count(Math.min(first + 1, total))}–${count(Math.min(first + PAGE_ROWS, total))} of ${count(total)}`)}
            <button ?disabled=${!first} @click=${turn(Math.min(first, total) - PAGE_ROWS)}>Previous</button>
            <button ?disabled=${first + PAGE_ROWS >= total} @click=${turn(first + PAGE_ROWS)}>Next</button>
        </div>`;
}

/** A table of rows that are all here, a page at a time. @template T @param {Page} page @param {Parameters<typeof table<T>>} parts */
export function pagedTable(page, ...[label, rows, key, columns]) {
    const name = label.toLowerCase().replaceAll(' ', '_');
    const first = firstRow(page, name);
    return html`${table(label, rows.slice(first, first + PAGE_ROWS), key, columns)}${pager(page, name, rows.length)}`;
}

/** @param {Event} event */
export const valueOf = (event) => /** @type {HTMLInputElement} */ (event.target).value;

/** An input for the parameter "filter". @param {Page} page @param {string} label @param {() => void} [changed] */
export function filterInput(page, label, changed) {
    let timer = 0;
    /** @param {Event} event */
    const typed = (event) => {
        clearTimeout(timer);
        timer = setTimeout(() => {
            if (page.signal.aborted) return;
            page.set({ filter: valueOf(event), offset: '' });
            changed?.();
        }, 120);
    };
    return html`<input type="search" class="filter" aria-label=${label} placeholder=${label} value=${page.get('filter')} @input=${typed}>`;
}

/** Buttons of which one is pressed. @template {string} T @param {string} label @param {T[]} choices @param {T} chosen @param {(choice: T) => void} choose */
export function segments(label, choices, chosen, choose) {
    /** @param {T} choice */
    const button = (choice) => html`<button type="button" aria-pressed=${choice === chosen} @click=${() => { choose(choice); redraw(); }}>${choice}</button>`;
    return html`<div class="segments" role="group" aria-label=${label}>${choices.map(button)}</div>`;
}

/** @param {[string | number, string][]} choices values and labels @param {string} [chosen] */
export const options = (choices, chosen) =>
    choices.map(([value, label]) => html`<option value=${value} .selected=${String(value) === (chosen ?? String(choices[0][0]))}>${label}</option>`);

/** @param {string} label @param {View} control @param {View} [hint] */
export const field = (label, control, hint) => html`<div class="field"><label><span>${label}</span>${control}</label>${hint ? html`<small>${hint}</small>` : nothing}</div>`;

/** @param {HTMLFormElement} form @returns {Record<string, string>} */
export const fieldsOf = (form) => Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, String(value)]));

/** @param {string | undefined} value */
export const optionalNumber = (value) => (value ? Number(value) : undefined);
