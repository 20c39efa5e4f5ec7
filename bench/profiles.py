#!/usr/bin/env python3
"""Where the broker's processor time goes under each load: by thread, by call, by function, as shares and as amounts of the figure.

  profiles.py [--only NAME]... [--seconds 4] [--write]

`perf record` watches the broker while the load is measured, by cpu-clock: a virtual machine has no counters.  --write puts the table into
build/bench/profiles.md.  bench/workloads.py has the names; without any, all that have something to reach.
"""
import argparse
import collections
import contextlib
import dataclasses
import os
import re
import shutil
import subprocess
import sys
import time

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))
import load  # noqa: E402
import machine  # noqa: E402
import report  # noqa: E402
import rivals  # noqa: E402
from rivals import ROOT, harness  # noqa: E402
from workloads import BY_NAME, FIGURES, WORKLOADS  # noqa: E402

DOCUMENT = os.path.join(rivals.HOME, 'profiles.md')
FAILURES = (load.LoadError, harness.BrokerError, subprocess.SubprocessError)
RECORD = ['perf', 'record', '--quiet', '--no-buildid-cache', '-e', 'cpu-clock', '-F', '997', '-g']
WARM_UP_SECONDS = 1.5
MARGIN_SECONDS = 0.5   # at both ends of what is measured: perf takes a tenth to attach
FRAMES_MAX = 48        # the program keeps no frame pointers: its own stacks are noise behind the first frame
SHARE_MIN = 0.01
OTHERS_MAX = 0.15      # of a core; more is said beside the figure
KERNEL_FUNCTIONS_MAX, USER_FUNCTIONS_MAX = 8, 6
HEADER = ['workload', 'figure', 'by thread', 'by call', 'kernel functions', "own functions, libraries'"]

KERNEL_BEGINS = 1 << 63
FRAME = re.compile(r'\s+([0-9a-f]+) (.*?) \(([^()]*)(?: \(deleted\))?\)$')
SYSTEM_CALL = re.compile(r'(?:__x64_sys_|__arm64_sys_|__se_sys_|__do_sys_|ksys_|__sys_|do_sys_|do_)(\w+)')
# The kernel's frames between a program and a system call, a page fault or an interrupt: those of x86-64, then those of arm64.
SYSTEM_CALL_ENTRY = re.compile(r'entry_SYSCALL_64_after_hwframe|do_syscall_64|x64_sys_call|el0t_64_sync\w*|(do_)?el0_svc.*|invoke_syscall.*')
PAGE_FAULT_ENTRY = re.compile(r'asm_exc_page_fault|el0_[di]a')
INTERRUPT_ENTRY = re.compile(r'asm_\w+|el0t_64_irq\w*')
LIBC_WRAPPER = re.compile(r'(?:__GI_)?_*(?:libc_)?(\w+)')
ALIASES = {'recv': 'recvfrom', 'send': 'sendto', 'preadv2': 'preadv', 'pwritev2': 'pwritev', 'openat2': 'openat', 'open': 'openat'}
SUFFIX = re.compile(r'(@.*| \[clone.*|(\.(isra|constprop|part|cold|lto_priv)(\.\d+)?)+)$')
OPERATOR = re.compile(r'\boperator(\(\)| ?[^\w\s(]+| [\w:]+)')
LINKED_IN = {'rocksdb::': 'RocksDB', 'uv_': 'libuv'}  # by the beginning of a function's name


class ProfileError(Exception):
    pass


@dataclasses.dataclass(frozen=True)
class Frame:
    address: int
    function: str
    library: str  # the path, as perf shows it

    @property
    def is_kernel(self):
        return self.address >= KERNEL_BEGINS


@dataclasses.dataclass(frozen=True)
class Sample:
    thread: str    # its name
    frames: tuple  # the innermost first


def parse(text):
    """The samples of `perf script -F comm,tid,ip,sym,dso`: a line for the thread, one a frame, an empty line behind."""
    samples = []
    for block in text.split('\n\n'):
        head, *lines = block.strip('\n').split('\n')
        frames = [FRAME.match(line) for line in lines]
        if frames and all(frames):
            samples.append(Sample(head.rsplit(None, 1)[0], tuple(Frame(int(found[1], 16), found[2], found[3]) for found in frames)))
        elif lines:
            raise ProfileError('not understood of perf script: ' + block[:300])
    return samples


def role(thread):
    """Threads of one kind together: `shard 1` and `shard 2` are shards.  The first thread, which has the program's name, runs the loop."""
    return 'loop' if thread == 'odradek' else re.sub(r'[ \-_:/]*\d+$', '', thread) or thread


def library(frame):
    name = re.sub(r'(-\d+\.[\d.]*)?\.so.*$', '', os.path.basename(frame.library)).strip('[]')
    if name != 'odradek':
        return name
    return next((linked for prefix, linked in LINKED_IN.items() if frame.function.startswith(prefix)), 'own code')


def canonical(name):
    """One name of a system call, however kernel and libc spell it."""
    name = re.sub(r'64(v2)?$', '', name)
    return 'futex' if name.startswith(('pthread_', 'futex_')) else ALIASES.get(name, name)


def system_call(kernel, user):
    """kernel: of the frames up to do_syscall_64.  What it does on its way out is the call's, too, but only libc's frame knows its name."""
    inner = [frame.function for frame in kernel if not SYSTEM_CALL_ENTRY.fullmatch(frame.function)]
    named = SYSTEM_CALL.fullmatch(inner[-1]) if inner else None
    if not named and user and library(user[0]) == 'libc':
        named = LIBC_WRAPPER.fullmatch(user[0].function.split('@')[0])
    return canonical(named[1]) if named else 'kernel'


def call(sample):
    """Where a sample belongs.  What happens inside a system call is the call's: faults, interrupts, and the receiver's side of loopback."""
    kernel = [frame for frame in sample.frames if frame.is_kernel]
    user = [frame for frame in sample.frames if not frame.is_kernel]
    if not kernel:
        return library(sample.frames[0])
    outermost = next((frame.function for frame in reversed(kernel) if not frame.function.startswith('el0t_64_sync')), '')
    if PAGE_FAULT_ENTRY.fullmatch(outermost):
        return 'page fault'
    return 'interrupt' if INTERRUPT_ENTRY.fullmatch(outermost) else system_call(kernel, user)


def without_brackets(text):
    """Without what stands in < > or ( ), however deep."""
    kept, depth = [], 0
    for letter in text:
        if letter in '<(':
            depth += 1
        elif letter in '>)':
            depth -= 1
        elif depth == 0:
            kept.append(letter)
    return ''.join(kept)


def short(function):
    """A name that a person can read: no template arguments, no parameters, at most its class in front."""
    function = SUFFIX.sub('', function).replace('(anonymous namespace)::', '')
    operator = OPERATOR.search(function)
    name = without_brackets(function[:operator.start()] if operator else function)
    name = re.sub(r' const$', '', name).split(' ')[-1]  # without the type of what it returns
    return '::'.join((name + (operator[0] if operator else '')).split('::')[-2:])


def leaf(sample):
    """The function that was running.  While interrupts are off no tick arrives: it comes when a lock is let go, and is the holder's."""
    frames = sample.frames
    if frames[0].is_kernel and frames[0].function.startswith('_raw_spin_unlock') and len(frames) > 1 and frames[1].is_kernel:
        return short(frames[1].function) + ' unlock'
    return short(frames[0].function)


@dataclasses.dataclass(frozen=True)
class Profile:
    """name -> share of all samples."""
    samples: int
    threads: dict
    calls: dict
    kernel: dict
    user: dict


def shares(names, total, most=None):
    """The greatest first, without what is too little to say anything."""
    counted = collections.Counter(names).most_common(most)
    return {name: count / total for name, count in counted if count / total >= SHARE_MIN}


def attribute(samples):
    total = len(samples)
    kernel = [leaf(sample) for sample in samples if sample.frames[0].is_kernel]
    user = [leaf(sample) for sample in samples if not sample.frames[0].is_kernel]
    if kernel and set(kernel) == {'[unknown]'}:
        raise ProfileError("the kernel's symbols are hidden: run as root, with kernel.kptr_restrict=0")
    return Profile(total, shares((role(sample.thread) for sample in samples), total), shares(map(call, samples), total),
                   shares(kernel, total, KERNEL_FUNCTIONS_MAX), shares(user, total, USER_FUNCTIONS_MAX))


def figure_of(workload, run):
    """(figure, amount): CPU is what is divided, even where a workload is judged by something else."""
    figure = workload.figure if workload.figure.startswith('cpu/') else 'cpu/request'
    return figure, run[FIGURES[figure][0]]


def amounts(found, figure, amount, is_code=False):
    unit = 's' if figure == 'cpu/GiB' else 'us'
    form = '`%s` %.0f %% (%.2f %s)' if is_code else '%s %.0f %% (%.2f %s)'
    return '; '.join(form % (name.replace('|', '\\|'), share * 100, share * amount, unit) for name, share in found.items())


def cells(name, figure, amount, profile, others=0.0):
    shown = '%s %s, %s samples' % (figure, report.value(figure, amount), format(profile.samples, ','))
    if others > OTHERS_MAX:
        shown += ' (others used %.0f %% of a core)' % (others * 100)
    return [name, shown, amounts(profile.threads, figure, amount), amounts(profile.calls, figure, amount),
            amounts(profile.kernel, figure, amount, True), amounts(profile.user, figure, amount, True)]


def line(row):
    return '| %s |' % ' | '.join(row)


def table(rows):
    return '\n'.join([line(HEADER), '|' + '---|' * len(HEADER), *map(line, rows)])


def document(rows, described, command):
    return '''## Where the processor's time goes

Made by `%s`, %s. %s. Samples of
cpu-clock, 997 a second of CPU, of the broker's process while the load was measured; shares below 1 %% are left out. In brackets: the share of the
figure, a request or GiB. A system call has what happens inside it, on loopback the receiver's side, too. No sample is taken while interrupts are
off, but late: `x unlock` is of x, which held a lock; `finish_task_switch` is of being preempted or woken.

%s
''' % (command, time.strftime('%Y-%m-%d', time.gmtime()), report.machine_line(described), table(rows))


def check_perf():
    if not shutil.which('perf'):
        raise SystemExit('perf is not installed: Debian has it in linux-perf')
    tried = subprocess.run([*RECORD, '-o', '/dev/null', '--', 'true'], stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True)
    if tried.returncode != 0:
        said = ' '.join(tried.stderr.split())
        raise SystemExit('perf may not record here (root, or kernel.perf_event_paranoid): ' + said[:200])


def record(pid, seconds, path):
    done = subprocess.run([*RECORD, '-p', str(pid), '-o', path, '--', 'sleep', '%g' % seconds], stdout=subprocess.DEVNULL,
                          stderr=subprocess.PIPE, text=True)
    if done.returncode != 0:
        raise ProfileError('perf record: ' + done.stderr.strip())


def read(path):
    done = subprocess.run(['perf', 'script', '-i', path, '-F', 'comm,tid,ip,sym,dso', '--no-inline', '--max-stack', str(FRAMES_MAX)],
                          stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, errors='replace')
    if done.returncode != 0:
        raise ProfileError('perf script: ' + done.stderr.strip())
    if ' _Z' not in done.stdout:
        return parse(done.stdout)
    return parse(subprocess.run(['c++filt', '-p'], input=done.stdout, stdout=subprocess.PIPE, text=True, check=True).stdout)


def begin(broker, workload, seconds):
    """The load, let go once its topic is there; end-to-end has nothing to prepare, and does not wait."""
    waits = not workload.load.startswith('end-to-end')
    arguments = '%s --seconds %g --warm-up %g%s' % (workload.load, seconds, WARM_UP_SECONDS, ' --wait' if waits else '')
    process = load.background(broker, arguments, workload.name, workload.topic_of('odradek'))
    if waits and process.stdout.readline():
        process.stdin.write('\n')
        process.stdin.flush()
    return process


def profile(broker, workload, seconds):
    path = os.path.join(rivals.HOME, 'profile-%s.data' % workload.name)
    process = begin(broker, workload, seconds)
    others = machine.Others(broker.process.pid)
    try:
        time.sleep(WARM_UP_SECONDS + MARGIN_SECONDS)
        if process.poll() is None:
            record(broker.process.pid, seconds - 2 * MARGIN_SECONDS, path)
        run = load.finish(process)
        others = others.share()
    finally:
        process.kill()
    samples = read(path)
    if not samples:
        raise ProfileError('no samples')
    return cells(workload.name, *figure_of(workload, run), attribute(samples), others)


def measure(chosen, seconds):
    """The rows, and what could not be measured, with its reason."""
    rows, failures, started = [], {}, {}
    with contextlib.ExitStack() as stack:
        for workload in chosen:
            try:
                if workload.durability not in started:
                    broker = rivals.Odradek('profile-' + workload.durability, workload.durability)
                    broker.prepare()
                    stack.callback(broker.stop)
                    broker.start()
                    started[workload.durability] = broker
                rows.append(profile(started[workload.durability], workload, seconds))
                print(line(rows[-1]), flush=True)
            except (ProfileError, *FAILURES) as error:
                failures[workload.name] = str(error)
    return rows, failures


def options_of(arguments):
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('--only', action='append', metavar='NAME', choices=list(BY_NAME), help='one workload, or several')
    parser.add_argument('--seconds', type=float, default=4, help='of each run (4)')
    parser.add_argument('--write', action='store_true', help='into build/bench/profiles.md')
    options = parser.parse_args(arguments)
    if options.seconds < 2:
        parser.error('--seconds 2 at least')
    return options


def main():
    options = options_of(sys.argv[1:])
    check_perf()
    harness.end_all_on_signals()
    described = machine.describe(ROOT)
    chosen = [BY_NAME[name] for name in options.only] if options.only else [workload for workload in WORKLOADS if workload.goals]
    print('%s\n\n%s' % (report.machine_line(described), table([])), flush=True)
    rows, failures = measure(chosen, options.seconds)
    if options.write and rows:
        with open(DOCUMENT, 'w') as file:
            file.write(document(rows, described, ' '.join(['./dev bench profile', *sys.argv[1:]])))
    for name, why in failures.items():
        print('FAILED %s: %s' % (name, why))
    print('%d passed, %d failed' % (len(rows), len(failures)))
    sys.exit(1 if failures else 0)


if __name__ == '__main__':
    main()
