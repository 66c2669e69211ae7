# The forms of lines in a load file, and variables as a list.
services:
  billing:
    command: sh lines.sh
    environment: [MODE=quick]
load: [{topic: orders, file: orders.jsonl}]
promises:
  - once: {lines: 'charged (\S+)', by: key}
faults: 2s kill billing-1 before commit for 1s
