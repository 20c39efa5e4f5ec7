"""Each command and option that a message names exists.

The messages are the string literals of the program, and the texts of the image's scripts, the console and the packages.
"""
from __future__ import annotations

import functools
import re
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import harness
from help_page import commands_in

ROOT = Path(harness.ROOT)
PROGRAM_FOLDERS = ('cmd', 'cluster', 'storage', 'wire')
SCRIPT_FOLDERS = ('docker/root', 'cmd/broker/http/console/web', 'packaging/python/odradek', 'packaging/npm', 'packaging/jvm')

CPP_TOKEN = re.compile(r'//[^\n]*|/\*.*?\*/|R"(\w*)\((.*?)\)\1"|"((?:\\.|[^"\\\n])*)"|\'(?:\\.|[^\'\\\n])\'|[^\s/"\'R]+|\S', re.S)
OPTION = re.compile(r'(?<![\w-])--[a-z][a-z0-9]*(?:[-.][a-z0-9]+)*(?![\w{$-])')
# A command ends with its line, its quotes, its sentence, or where the shell takes over.
COMMAND = re.compile(r'(?<![\w./$:@-])odradek (?!odradek)((?:(?![.,;:]\s| -- |  )[^\n`|;#()<>&])+)')
WORD = re.compile(r'[a-z][a-z-]*')
# What follows the program's name in a sentence.
PROSE = {'have', 'instanceof', 'runs', 'starts'}
# Options of other programs that messages name, each with that program.
FOREIGN_OPTIONS = {'--network': 'docker', '--remove-orphans': 'docker', '--rm': 'docker', '--target': 'docker', '--rerun': 'gradle'}


@dataclass(frozen=True)
class Help:
    verbs: frozenset[str]
    options: frozenset[str]
    takes_arguments: bool


@functools.lru_cache(maxsize=None)
def help_of(verbs: tuple[str, ...]) -> Help:
    done = subprocess.run([harness.Odradek.program, *verbs, '--help'], check=False, capture_output=True, text=True, timeout=60)
    text = done.stdout + done.stderr
    # Only where an option is defined: an example or another option's text may be wrong, too.
    defined = ' '.join(re.findall(r'(?m)^ {0,8}(-[^\s]+(?: {1,3}--[^\s]+)*)', text))
    return Help(frozenset(commands_in(text)), frozenset(re.findall(r'--?[A-Za-z][\w.-]*', defined)),
                re.search(r'(?m)^Arguments:', text) is not None)


@functools.lru_cache(maxsize=None)
def tools() -> frozenset[str]:
    text = subprocess.run([harness.Odradek.program, 'shims', '--help'], check=True, stdout=subprocess.PIPE, text=True, timeout=60).stdout
    return frozenset(re.findall(r'(?m)^  ([a-z][\w-]+) {2,}', text.partition('The tools')[2]))


def all_options(verbs: tuple[str, ...] = ()) -> set[str]:
    below = help_of(verbs).verbs | (set() if verbs else {'container'})
    return set(help_of(verbs).options).union(*(all_options((*verbs, verb)) for verb in below))


def literals(source: str) -> Iterator[str]:
    """Neighbouring literals are one."""
    text = ''
    for token in CPP_TOKEN.finditer(source):
        if token[2] is not None or token[3] is not None:
            text += token[2] if token[2] is not None else token[3].replace('\\n', '\n').replace('\\"', '"')
        elif text and not token[0].startswith(('//', '/*')):
            yield text
            text = ''


def wrong_in_command(line: str) -> str:
    """What the program does not have of these words behind `odradek`; empty if it has all."""
    words = [word.strip('.,:"\'') for word in line.split()]
    if words[:1] == ['help']:
        words = words[1:]
    if not words or words[0] in PROSE or words[0] in tools() or not WORD.fullmatch(words[0]):
        return ''
    verbs: tuple[str, ...] = ()
    for word in words:
        known = help_of(verbs)
        if word in known.verbs or (not verbs and word == 'container'):  # which the help hides
            verbs = (*verbs, word)
        elif known.verbs and not known.takes_arguments and WORD.fullmatch(word):
            return f'`odradek {" ".join((*verbs, word))}` is no command'
        else:
            break
    options = set().union(*(help_of(verbs[:count]).options for count in range(len(verbs) + 1)))
    for word in words[len(verbs):]:
        option = word.partition('=')[0]
        if re.fullmatch(r'--[a-z][a-z-]*|-[A-Za-z]', option) and option not in options:
            return f'`odradek {" ".join(verbs)}` has no {option}'
    return ''


def files_in(folders: tuple[str, ...]) -> Iterator[tuple[str, str]]:
    for path in sorted(path for folder in folders for path in (ROOT / folder).rglob('*') if path.is_file()):
        if not {'vendor', '__pycache__', 'node_modules'} & set(path.parts):
            yield str(path.relative_to(ROOT)), path.read_text(errors='replace')


def options_without_help() -> set[str]:
    """Hidden options, and those of the tools, whose servers have no --help: from where the sources define or read them."""
    sources = ''.join(source for _, source in files_in(('cmd/cli', 'cmd/shims')))
    rows = re.findall(r'\{\s*"([\w|.-]+)",\s*Takes::', sources)
    return {f'--{name}' for row in rows for name in row.split('|')} | set(re.findall(r'(?:add_option\(|add_flag\(|[=!]= )"(--[\w.-]+)"', sources))


def advice() -> Iterator[tuple[str, str]]:
    """For each command or option that is named: its file, and what is wrong with it."""
    options = all_options() | options_without_help() | set(FOREIGN_OPTIONS)
    for name, source in files_in(PROGRAM_FOLDERS):
        for text in literals(source) if name.endswith(('.cc', '.h')) else ():
            yield from ((name, wrong_in_command(line)) for line in COMMAND.findall(text))
            if ' ' in text.strip():
                yield from ((name, '' if option in options else f'no command has {option}') for option in OPTION.findall(text))
    for name, source in files_in(SCRIPT_FOLDERS):
        yield from ((name, wrong_in_command(line)) for line in COMMAND.findall(source))


def main() -> int:
    harness.Odradek.prepare()
    for planted in 'group reset g', 'groups list', 'consume t --from-the-top':
        assert wrong_in_command(planted), f'the check accepts `odradek {planted}`'
    results = list(advice())
    failures = sorted({f'{name}: {wrong}' for name, wrong in results if wrong})
    print(*failures, f'{sum(not wrong for _, wrong in results)} passed, {len(failures)} failed', sep='\n')
    return 1 if failures else 0


if __name__ == '__main__':
    sys.exit(main())
