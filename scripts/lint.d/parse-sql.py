#!/usr/bin/python3
"""Checks the syntax of psql scripts with PostgreSQL's own parser. Usage: parse-sql.py FILE..."""
import re
import sys
from pathlib import Path

from pglast.parser import ParseError, parse_sql

# Finds the parts that psql handles itself. Comments, strings and casts come first, so that nothing in them is found.
TOKEN = re.compile(
    r"""--.* | '[^']*' | ::
    | :(?P<variable>'\w+' | "\w+" | \w+)
    | (?P<end>\\(gset|gexec|g)\b.*)
    | (?P<command>\\(ir|if|else|endif|echo)\b.*)""",
    re.VERBOSE,
)


def as_sql(token):
    """Replaces a variable with its name, and a command that ends a statement with a semicolon. Lines keep their numbers."""
    if token['end']:
        return ';'
    if token['command']:
        return ''
    # The quotes keep a name such as `table` from being a keyword.
    if token['variable']:
        return token['variable'] if token['variable'][0] in '\'"' else f'"{token["variable"]}"'
    return token[0]


def error_in(path):
    sql = TOKEN.sub(as_sql, Path(path).read_text())
    try:
        parse_sql(sql)
    except ParseError as error:
        message, index = error.args
        line = sql.count('\n', 0, index) + 1
        return f'{path}:{line}: {message}'
    return None


sys.exit('\n'.join(filter(None, map(error_in, sys.argv[1:]))) or 0)
