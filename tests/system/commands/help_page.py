"""Reads the parts of what --help prints."""
import re


def commands_in(text: str) -> list[str]:
    return re.findall(r'(?m)^  ([a-z][\w-]*)', ''.join(re.findall(r'(?m)^Commands.*:\n((?:  .*\n)+)', text)))


def required_in(text: str) -> list[str]:
    """Returns the options and, in lower case, the arguments that the usage has outside of brackets."""
    usage = text.partition('[OPTIONS]')[2].partition('\n\n')[0]
    return [option or argument.lower() for option, argument in re.findall(r'(?<!\S)(?:(--[\w-]+)\s+\S+|([A-Z][\w-]*))', usage)]
