# The keys of a trial have priority over x-trial.
include: compose.yaml
services:
  billing: {environment: {MISTAKE: commit-first}}
promises: [at-least-once: {topic: invoices}]
faults: "brief: 1s kill billing after commit for 1s"
