package detruntime

// randomEdits replace every source of random numbers in a bubble by one stream that
// follows the seed of the run. See _src/runtime/det_random.go.
var randomEdits = []edit{
	{
		file:   "runtime/rand.go",
		why:    "hash keys and the maps of package variables do not differ between processes",
		anchor: "\tglobalRand.state.Init(*seed)\n",
		before: "\tdetStartup(seed)\n",
	},
	{
		file:   "runtime/rand.go",
		why:    "the compiler calls rand for the seed of a map, and new threads call it on the stack of any goroutine: that takes no random number",
		anchor: "func rand() uint64 {\n",
		after:  "\tif d := detOf(getg()); d != nil {\n\t\treturn d.mapSeed\n\t}\n",
	},
	{
		file:   "runtime/rand.go",
		why:    "a range over a map begins at a place that follows the seed",
		anchor: "func maps_rand() uint64 {\n\treturn rand()\n",
		text:   "func maps_rand() uint64 {\n\treturn detRange()\n",
	},
	{
		file:   "runtime/rand.go",
		why:    "random numbers for randn",
		anchor: "(uint64(uint32(rand())) * uint64(n))",
		text:   "(uint64(uint32(detRand())) * uint64(n))",
	},
	{
		file:   "runtime/rand.go",
		why:    "random numbers for packages that link to fastrand",
		anchor: "func legacy_fastrand() uint32 {\n\treturn uint32(rand())\n",
		text:   "func legacy_fastrand() uint32 {\n\treturn uint32(detRand())\n",
	},
	{
		file:   "runtime/rand.go",
		why:    "random numbers for packages that link to fastrand64",
		anchor: "func legacy_fastrand64() uint64 {\n\treturn rand()\n",
		text:   "func legacy_fastrand64() uint64 {\n\treturn detRand()\n",
	},
	{
		file:   "runtime/alg.go",
		why:    "the hash of a NaN is random",
		anchor: "uintptr(rand())",
		text:   "uintptr(detRand())",
		count:  2,
	},
	{
		file:   "internal/runtime/maps/map.go",
		why:    "whether a map is made can depend on the garbage collector, so its seed takes no random number",
		anchor: "m.seed = uintptr(rand())",
		text:   "m.seed = uintptr(detSeed())",
		count:  4,
	},
	{
		file:   "runtime/select.go",
		why:    "select tries its cases in a random order",
		anchor: "cheaprandn(uint32(norder + 1))",
		text:   "detCheaprandn(uint32(norder + 1))",
	},
	linkRand("math/rand/rand.go"),
	linkRand("math/rand/v2/rand.go"),
	linkRand("hash/maphash/*.go"),
	linkRand("os/tempfile.go"),
	linkRand("net/dnsclient.go"),
	{
		file:   "crypto/internal/sysrand/rand.go",
		why:    "clients take member ids and jitter from crypto/rand",
		anchor: "func Read(b []byte) {\n",
		after:  "\tif detBytes(b) {\n\t\treturn\n\t}\n",
	},
	{
		file:   "crypto/internal/sysrand/rand.go",
		why:    "declares detBytes",
		anchor: "var firstUse atomic.Bool\n",
		before: "//go:linkname detBytes runtime.detBytes\nfunc detBytes(b []byte) bool\n\n",
	},
}

// linkRand lets a package of the standard library that links to runtime.rand use the random
// numbers of the bubble.
func linkRand(file string) edit {
	return edit{
		file:   file,
		why:    "runtime.rand is constant in a bubble",
		anchor: "runtime_rand runtime.rand\n",
		text:   "runtime_rand runtime.detRand\n",
	}
}
