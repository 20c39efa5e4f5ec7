// The records that match one query. The broker reads in short steps; the feed repeats them to fill a page, to search, or to follow.
/** @import { KafkaRecord, RecordStep } from './types.js' */
import { messageOf, post } from './api.js';
import { pause, redraw } from './page.js';

const PAGE_RECORDS = 50;
export const MAX_RECORDS = 500;
/** A search stops after so many records, and asks whether to go on. */
const SCAN_RECORDS = 1_000_000;
const PREVIEW_BYTES = 1024;
const OUTCOMES_MS = 1000;

/** @param {KafkaRecord} record */
export const idOf = (record) => `${record.partition}:${record.offset}`;

/** @param {KafkaRecord} record */
const isUndecided = ({ transaction }) => transaction === 'open' || transaction === 'unknown';

/** @typedef {{topic: string, partition?: number, from?: string, key?: string, text?: string, field?: string, field_value?: string, isolation?: string, decode?: boolean}} Query */

export class RecordFeed {
    /** Oldest first if the query has `from`, else newest first. @type {KafkaRecord[]} */
    records = [];
    /** The offsets that are read, for a search's progress. */
    advanced = 0;
    /** The records that have matched, including those that have left the list. */
    found = 0;
    /** The partitions that could not be read. @type {number[]} */
    offline = [];
    hasTransactions = false;
    /** Offsets that are not read yet; null before the first step. @type {number | null} */
    remaining = null;
    isReading = false;
    /** Whether records have left the list, to keep it short. */
    hasDropped = false;
    /** Whether following has dropped the end of the list, so that older records would not join it. */
    hasGap = false;
    /** Whether following has left records out, because they came too fast. */
    hasSkipped = false;
    error = '';
    #filter;
    #from;
    #signal;
    #before = '';
    #after = '';
    #reading = new AbortController();

    /** @param {Query} query @param {AbortSignal} signal ends the feed */
    constructor({ from, ...filter }, signal) {
        this.#filter = filter;
        this.#from = from;
        this.#signal = signal;
        this.isForwards = from !== undefined;
        this.isSearch = filter.key !== undefined || filter.text !== undefined || filter.field !== undefined;
        this.#followOutcomes();
    }

    /** @param {Record<string, unknown>} position @param {AbortSignal} signal @returns {Promise<RecordStep>} */
    #step(position, signal) {
        return post('records', { ...this.#filter, value_bytes: PREVIEW_BYTES, partial: true, ...position }, signal);
    }

    /** Asks again for the listed records whose transactions had not ended, until the feed ends. */
    async #followOutcomes() {
        for (await pause(OUTCOMES_MS); !this.#signal.aborted; await pause(OUTCOMES_MS)) {
            const undecided = new Map(this.records.filter(isUndecided).map((record) => [idOf(record), record]));
            if (!undecided.size) continue;
            // The broker takes an offset beyond the end for the end, so it reads nothing of the other partitions.
            const cursor = new Map(this.#after.split(',').map((entry) => [parseInt(entry), Number.MAX_SAFE_INTEGER]));
            for (const { partition, offset } of undecided.values()) cursor.set(partition, Math.min(offset, cursor.get(partition) ?? offset));
            const position = { after: [...cursor].map((entry) => entry.join(':')).join(), limit: MAX_RECORDS };
            // The page tells of a broker that is away, and the next round asks again.
            const step = await this.#step({ ...position, value_bytes: 1 }, this.#signal).catch(() => null);
            for (const record of step?.records ?? []) {
                const listed = undecided.get(idOf(record));
                if (listed) listed.transaction = record.transaction;
            }
            redraw();
        }
    }

    /** @param {RecordStep} step */
    #count({ records, offline }) {
        this.found += records.length;
        this.offline = offline;
        this.hasTransactions ||= records.some((record) => record.transaction);
    }

    /** Adds a page at the end of the list. */
    async readMore() {
        if (this.isReading) return;
        this.#reading = new AbortController();
        const signal = AbortSignal.any([this.#signal, this.#reading.signal]);
        this.isReading = true;
        this.error = '';
        redraw();
        try {
            for (let wanted = PAGE_RECORDS, scanned = 0; wanted > 0 && scanned < SCAN_RECORDS; ) {
                const left = this.remaining;
                const position = left === null ? { from: this.#from } : this.isForwards ? { after: this.#after } : { before: this.#before };
                const step = await this.#step({ ...position, limit: wanted }, signal);
                this.#append(step);
                wanted -= step.records.length;
                scanned += step.scanned;
                if (!step.remaining || (!step.scanned && step.remaining === left)) break;
            }
        } catch (error) {
            if (!signal.aborted) this.error = messageOf(error);
        }
        this.isReading = false;
        redraw();
    }

    stopReading() {
        this.#reading.abort();
    }

    /** @param {RecordStep} step */
    #append(step) {
        if (this.isForwards || this.remaining === null) this.#after = step.after;
        this.#before = step.before;
        this.#count(step);
        this.advanced += step.advanced;
        this.remaining = step.remaining;
        this.records.push(...(this.isForwards ? step.records : step.records.toReversed()));
        this.hasDropped ||= this.records.length > MAX_RECORDS;
        this.records = this.records.slice(-MAX_RECORDS);
        redraw();
    }

    /** Puts new records at the top of a list that is newest first, until the signal aborts. @param {AbortSignal} stop */
    async follow(stop) {
        const signal = AbortSignal.any([this.#signal, stop]);
        let isBehind = false;
        while (!signal.aborted) {
            try {
                if (this.#after) {
                    const step = await this.#step(isBehind ? { limit: PAGE_RECORDS } : { after: this.#after, wait_ms: 1000, limit: 200 }, signal);
                    this.#prepend(step, isBehind);
                    isBehind = !isBehind && !this.isSearch && step.remaining > MAX_RECORDS;
                } else if (!this.isReading) await this.readMore();
            } catch (error) {
                if (!signal.aborted) this.error = messageOf(error);
            }
            redraw();
            await pause(this.error || !this.#after ? 2000 : 200);
        }
    }

    /** @param {RecordStep} step @param {boolean} isJump the step has the newest records, not the next ones */
    #prepend(step, isJump) {
        this.error = '';
        this.#count(step);
        this.#after = step.after;
        this.hasSkipped ||= isJump;
        this.records = [...step.records.toReversed(), ...(isJump ? [] : this.records)];
        this.hasGap ||= isJump || this.records.length > MAX_RECORDS;
        this.hasDropped ||= this.hasGap;
        this.records = this.records.slice(0, MAX_RECORDS);
    }
}
