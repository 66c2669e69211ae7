// The tests of both pages that simrun serves, in one browser. TestPlayInABrowser in cmd/simrun starts their servers.
import './live.test.mjs';
import './cluster/served.test.mjs';
