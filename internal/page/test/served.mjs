// The tests of both pages that simrun serves, in one browser. tests/platforms/browsers starts their servers.
import './live.test.mjs';
import './cluster/served.test.mjs';
