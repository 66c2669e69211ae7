# The default search, limited to one family.
services:
  billing: {command: ../billing}
load: {topic: orders}
promises: [at-least-once: {topic: invoices}]
situations: [replica-ends]
