# shellcheck shell=bash
step debian cc gcc
step debian ip iproute2
step debian '/usr/lib/python3*/test/test_socket.py' '^libpython3\.[0-9]+-testsuite$' # the name has Python's version
