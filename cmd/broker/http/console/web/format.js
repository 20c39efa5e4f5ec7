// Numbers, times, and text that users wrote.
import { html } from './lit.js';

const UNKNOWN = '–';
const WHOLE = new Intl.NumberFormat('en-US');
const SHORT = new Intl.NumberFormat('en-US', { notation: 'compact', maximumFractionDigits: 1 });

// Characters that are invisible, or that reorder their neighbours. Joiners stay: scripts and emoji need them.
const HIDDEN = /((?:(?![\n\t])[\p{Cc}\p{Cs}\p{Bidi_Control}\u00ad\u200b\u2028\u2029\u2060\ufeff])+)/u;
const HIDDEN_IN_LINE = /([\p{Cc}\p{Cs}\p{Bidi_Control}\u00ad\u200b\u2028\u2029\u2060\ufeff]+)/u;
/** @type {Record<string, string>} */
const ESCAPES = { '\n': '\\n', '\r': '\\r', '\t': '\\t' };

/** @param {string} run */
const escaped = (run) => [...run].map((char) => ESCAPES[char] ?? '\\u' + char.charCodeAt(0).toString(16).padStart(4, '0')).join('');

/** @param {string} value @param {RegExp} hidden */
const marked = (value, hidden) => value.split(hidden).map((part, index) => (index % 2 ? html`<span class="escape">${escaped(part)}</span>` : part));

/** Does not cut between the halves of a surrogate pair. @param {string} value @param {number} length */
export const beginning = (value, length) => (value.length > length ? value.slice(0, length).replace(/[\ud800-\udbff]$/, '') + '…' : value);

/** Text that a user wrote, on one line. Its direction does not affect its neighbours. @param {string} value */
export const text = (value, length = 300) => html`<bdi>${marked(beginning(value, length), HIDDEN_IN_LINE)}</bdi>`;

/** The same with its line breaks, for a <pre>. @param {string} value */
export const lines = (value) => marked(value, HIDDEN);

/** The same where no markup can be. @param {string} value */
export const plain = (value) => beginning(value, 100).split(HIDDEN_IN_LINE).map((part, index) => (index % 2 ? escaped(part) : part)).join('');

/** The broker sets commands in backticks, and what users wrote in quotes. */
const COMMAND_OR_QUOTE = /(`[^`"]+`|"[^"]*")/;

/** A sentence of the broker, which may quote what users wrote. @param {string} value */
export const sentence = (value) => beginning(value, 2000).split(COMMAND_OR_QUOTE)
    .map((part, index) => (index % 2 && part[0] === '`' ? html`<code>${marked(part.slice(1, -1), HIDDEN_IN_LINE)}</code>` : marked(part, HIDDEN_IN_LINE)));

/** @param {number | null} value */
export const count = (value) => (value === null ? UNKNOWN : WHOLE.format(value));

/** @param {number} value */
export const short = (value) => SHORT.format(value);

/** Offsets and ids have no separators, so that they can be pasted. @param {number | null} value */
export const digits = (value) => (value === null || value < 0 ? UNKNOWN : String(value));

/** @param {number} value @param {string} noun */
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? '' : 's'}`;

/** @param {number | null} bytes */
export function size(bytes) {
    if (bytes === null) return UNKNOWN;
    const power = Math.min(4, Math.floor(Math.log2(Math.max(bytes, 1)) / 10));
    const scaled = bytes / 1024 ** power;
    return `${scaled.toFixed(power && scaled < 100 ? 1 : 0)} ${['B', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/** @param {number | null} perSecond */
export const rate = (perSecond) => (perSecond === null ? UNKNOWN : `${short(perSecond)}/s`);

/** @param {number | null} perSecond */
export const byteRate = (perSecond) => (perSecond === null ? UNKNOWN : `${size(perSecond)}/s`);

/** @param {number | null} ms */
export function duration(ms) {
    if (ms === null) return UNKNOWN;
    /** @type {[number, string][]} */
    const units = [[86_400_000, 'd'], [3_600_000, 'h'], [60_000, 'min']];
    const [length, name] = units.find(([unit]) => ms >= unit) ?? [1000, 's'];
    return `${Number(Math.max(0, ms / length).toFixed(length > 1000 ? 1 : 0))} ${name}`;
}

let brokerAheadMs = 0;

/** The broker's clock may differ from the browser's. @param {number} now */
export function setBrokerTime(now) {
    brokerAheadMs = now - Date.now();
}

/** @param {number | null} time */
export const age = (time) => (time === null || time < 0 ? UNKNOWN : duration(Date.now() + brokerAheadMs - time));

/** In the browser's time zone. A producer may set any number. @param {number} time */
export function dateTime(time) {
    if (time < 0) return UNKNOWN;
    const local = new Date(time - new Date(time).getTimezoneOffset() * 60_000);
    return Number.isNaN(local.getTime()) ? String(time) : local.toISOString().replace('T', ' ').slice(0, -1);
}
