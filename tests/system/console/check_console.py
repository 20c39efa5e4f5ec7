"""Runs the stories, each in a tab of its own. A script error, a breach of the Content-Security-Policy or a request to another host fails a story."""
import argparse
import os
import re
import shutil
import time
import traceback
from collections.abc import Callable

import deployment_stories
import edit_stories
import group_stories
import group_type_stories
import harness
import outage_stories
import page_stories
import produce_stories
import record_stories
import report_stories
import snippet_stories
import transaction_stories
from console_setup import HOME, SECONDS, Broker, Tab
from playwright.sync_api import Browser, Route, expect, sync_playwright

Story = Callable[[Tab], None]
STORIES: list[Story] = [*page_stories.STORIES, *record_stories.STORIES, *group_stories.STORIES, *group_type_stories.STORIES, *snippet_stories.STORIES,
                        *report_stories.STORIES, *edit_stories.STORIES, *produce_stories.STORIES, *transaction_stories.STORIES, *outage_stories.STORIES,
                        *deployment_stories.STORIES]
LONG_STORIES: list[Story] = [*page_stories.LONG_STORIES, *record_stories.LONG_STORIES, *snippet_stories.LONG_STORIES]
OWN_URL = re.compile(r'(blob:)?https?://127\.0\.0\.1:')
BROKER_OPTIONS = ['--set', 'message.max.bytes=12000000', '--set', 'transaction.partition.verification.enable=false']


def serve_from_disk(route: Route) -> None:
    path = route.request.url.split('/', 3)[3] or 'index.html'
    policy = {'Content-Security-Policy': route.fetch().headers['content-security-policy']} if path == 'index.html' else {}
    route.fulfill(path=os.path.join(harness.ROOT, 'cmd', 'broker', 'http', 'console', 'web', path), headers=policy)


def run_story(browser: Browser, story: Story, from_disk: bool) -> bool:
    started = time.monotonic()
    context = browser.new_context(viewport={'width': 1200, 'height': 800}, timezone_id='Asia/Kolkata', permissions=['clipboard-read', 'clipboard-write'],
                                  ignore_https_errors=True)
    context.set_default_timeout(SECONDS * 1000)
    if from_disk:
        context.route('**/{,*.js,*.css,*.svg}', serve_from_disk)
    page = context.new_page()
    problems: list[str] = []
    page.on('pageerror', lambda error: problems.append(str(error)))
    page.on('console', lambda line: problems.append(line.text) if line.type == 'error' and 'Failed to load resource' not in line.text else None)
    page.on('request', lambda request: None if OWN_URL.match(request.url) else problems.append(request.url))
    tab = Tab(page, Broker(story.__name__, *BROKER_OPTIONS))
    try:
        story(tab)
    except Exception:
        problems.append(traceback.format_exc())
        page.screenshot(path=os.path.join(HOME, 'screenshots', f'failed-{story.__name__}.png'))
    context.close()
    tab.broker.stop()
    harness.end_all()
    print(f'{"FAILED" if problems else "passed"} {story.__name__} ({time.monotonic() - started:.1f} s)', *problems, sep='\n', flush=True)
    return not problems


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--long', action='store_true')
    parser.add_argument('--from-disk', action='store_true')
    parser.add_argument('names', nargs='*', metavar='STORY')
    options = parser.parse_args()
    known = {story.__name__: story for story in STORIES + LONG_STORIES}
    if unknown := set(options.names) - set(known):
        parser.error(f'no story {", ".join(unknown)}; there are {", ".join(known)}')
    chosen = [known[name] for name in options.names] or STORIES + (LONG_STORIES if options.long else [])
    chromium = os.environ.get('CHROMIUM') or shutil.which('chromium')
    if not chromium:
        raise harness.BrokerError('no chromium in PATH: run ./dev setup browser, or set $CHROMIUM')
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    harness.claim(HOME)
    shutil.rmtree(HOME, ignore_errors=True)
    expect.set_options(timeout=SECONDS * 1000)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium, args=['--disable-gpu', '--disable-quic'])
        passed = sum(run_story(browser, story, options.from_disk) for story in chosen)
    print(f'{passed} passed, {len(chosen) - passed} failed')
    return passed != len(chosen)


harness.run(main)
