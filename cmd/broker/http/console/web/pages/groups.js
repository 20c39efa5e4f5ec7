// The list of groups.
/** @import { Page, Resource } from '../page.js' */
/** @import { GroupRow } from '../types.js' */
import { count } from '../format.js';
import { html, nothing } from '../lit.js';
import { PAGE_ROWS, badge, empty, filterInput, firstRow, groupLink, heading, incompleteNotice, list, loaded, muted, pager, table, topicLink } from '../widgets.js';

/** @param {string} state */
export const stateBadge = (state) => badge(state, /^stable$/i.test(state) ? 'good' : /^(empty|dead)$/i.test(state) ? 'plain' : 'warn');

/** @param {Page} page */
export function groupsPage(page) {
    page.title = 'Groups';
    /** @type {Resource<{total: number, incomplete: string[], groups: GroupRow[]}>} */
    const groups = page.watch('groups', () => ({ filter: page.get('filter'), offset: firstRow(page, 'offset'), limit: PAGE_ROWS }));
    const refresh = () => groups.refresh();
    const filter = filterInput(page, 'Filter groups', refresh);
    const none = () => (page.get('filter')
        ? empty('No group matches the filter')
        : empty('No groups yet', html`A group appears when a consumer with a <code>group.id</code> joins or commits.
            If yours is missing, see <a href="#/">whether it is connected</a>, and which topic it asks for.`));
    return () => html`
        ${heading(html`Groups ${groups.data ? muted(count(groups.data.total)) : nothing}`)}
        <div class="bar toolbar">${filter}</div>
        ${loaded(groups, (data) => html`
            ${incompleteNotice(data.incomplete)}
            ${data.total ? groupsTable(data.groups) : data.incomplete.length ? empty('No group is known') : none()}
            ${pager(page, 'offset', data.total, refresh)}`)}`;
}

/** @param {GroupRow[]} groups */
const groupsTable = (groups) => table('Groups', groups, (group) => group.id, [
    { title: 'Group', cell: (group) => groupLink(group.id) },
    { title: 'State', cell: (group) => stateBadge(group.state) },
    { title: 'Type', kind: 'minor', cell: (group) => group.type },
    { title: 'Topics', kind: 'minor', cell: (group) => list(group.topics, topicLink, 3) },
    { title: 'Members', kind: 'number', cell: (group) => count(group.members) },
    { title: 'Lag', kind: 'number', cell: (group) => count(group.lag) },
]);
