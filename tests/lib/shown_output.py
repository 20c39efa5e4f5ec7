"""shown_output.py SHOWN OUTPUT: prints the lines of the file SHOWN, an output as the manual shows it, that the file OUTPUT lacks."""
import re
import sys
from pathlib import Path


def missing_lines(shown: str, output: str) -> list[str]:
    """Numbers and spaces may differ, and "..." stands for what the manual leaves out."""
    def pattern(line: str) -> str:
        return '.*'.join(re.sub(r'\d+', r'\\d+', r'\s+'.join(map(re.escape, part.split()))) for part in line.split('...'))
    return [line for line in shown.splitlines() if not re.search(pattern(line), output)]


if __name__ == '__main__':
    for missing in missing_lines(*(Path(name).read_text(encoding='utf-8') for name in sys.argv[1:])):
        print(missing)
