"""check_all.py [PART...]: the tools that the program answers to, against Apache's own; `cluster` is what needs a cluster,
`protocols` what needs consumer, share and streams groups.

Closing line: `N passed, N failed`.
"""
import sys

import check_clusters
import check_protocols
import check_shims
import harness


def main() -> int:
    harness.Odradek.prepare()
    harness.end_all_on_signals()
    parts = sys.argv[1:]
    counts = []
    if not parts or 'cluster' in parts:
        counts.append(check_clusters.compare_cases())
    if not parts or 'protocols' in parts:
        counts.append(check_protocols.compare_cases())
    others = [part for part in parts if part not in ('cluster', 'protocols')]
    if others or not parts:
        counts.append(check_shims.compare_parts(others))
    passed, failed = map(sum, zip(*counts, strict=True))
    print('%d passed, %d failed' % (passed, failed))
    return 1 if failed else 0


if __name__ == '__main__':
    harness.run(main)
