package detruntime

// pointerEdits hash a number of the object where Go hashes its address, so that the order of
// a map with pointers as keys does not depend on the heap. This holds in the whole process,
// because a map can be used inside and outside a bubble. See _src/runtime/det_pointers.go.
var pointerEdits = []edit{
	{
		file:   "internal/runtime/maps/*.go",
		why:    "keys of maps",
		anchor: "typ.Hasher(",
		text:   "detHash(typ, ",
		count:  all,
	},
	fastHash("32"),
	fastHash("64"),
	{
		file:   "runtime/alg.go",
		why:    "keys in interfaces",
		anchor: "\t\treturn trimHash(c1 * typehash(t, ",
		text:   "\t\treturn trimHash(c1 * detTypehash(t, ",
		count:  4,
	},
	{
		file:   "hash/maphash/*.go",
		why:    "maphash.Comparable hashes as a map does",
		anchor: "\thasher := (*abi.MapType)(unsafe.Pointer(mTyp)).Hasher\n",
		text:   "\thasher := func(p unsafe.Pointer, h uintptr) uintptr { return runtime_detMapHash(mTyp, p, h) }\n",
	},
	{
		file:   "hash/maphash/*.go",
		why:    "declares runtime_detMapHash",
		anchor: "//go:linkname runtime_memhash runtime.memhash\n",
		before: "//go:linkname runtime_detMapHash runtime.detMapHash\n//go:noescape\nfunc runtime_detMapHash(t *abi.Type, p unsafe.Pointer, h uintptr) uintptr\n\n",
	},
	{
		file:   "fmt/print.go",
		why:    "printed addresses",
		anchor: "\t\tu = uintptr(value.UnsafePointer())\n",
		text:   "\t\tu = runtime_detAddress(value.UnsafePointer())\n",
	},
	{
		file:   "fmt/print.go",
		why:    "declares runtime_detAddress",
		anchor: "func (p *pp) fmtPointer(",
		before: "//go:linkname runtime_detAddress runtime.detAddress\nfunc runtime_detAddress(p unsafe.Pointer) uintptr\n\n",
	},
	{
		file:   "fmt/print.go",
		why:    "declares runtime_detAddress",
		anchor: "\t\"unicode/utf8\"\n)\n",
		text:   "\t\"unicode/utf8\"\n\t\"unsafe\"\n)\n",
	},
	{
		file:   "runtime/mheap.go",
		why:    "the number of an object is kept in its span, and freed with the object",
		anchor: "\t_KindSpecialBubble = 9\n",
		after:  "\t_KindSpecialDetID = 63\n",
	},
	{
		file:   "runtime/mheap.go",
		why:    "allocator of the numbers",
		anchor: "\tspecialBubbleAlloc ",
		before: "\tdetIDAlloc fixalloc\n",
	},
	{
		file:   "runtime/mheap.go",
		why:    "allocator of the numbers",
		anchor: "\th.specialBubbleAlloc.init(",
		before: "\th.detIDAlloc.init(unsafe.Sizeof(specialDetID{}), nil, nil, &memstats.other_sys)\n",
	},
	{
		file:   "runtime/mheap.go",
		why:    "freespecial: the object is freed",
		anchor: "\tcase _KindSpecialReachable:\n\t\tsp :=",
		before: "\tcase _KindSpecialDetID:\n\t\tlock(&mheap_.speciallock)\n\t\tmheap_.detIDAlloc.free(unsafe.Pointer(s))\n\t\tunlock(&mheap_.speciallock)\n",
	},
}

// fastHash edits maps whose keys have 32 or 64 bits. They call the hash function of the key directly.
func fastHash(bits string) edit {
	return edit{
		file:   "internal/runtime/maps/runtime_fast" + bits + ".go",
		why:    "pointers as keys of maps",
		anchor: "\tif memHashAESImplemented && UseAeshash {\n\t\thash = memHash" + bits + "AES(",
		text: "\tif typ.Key.PtrBytes != 0 {\n\t\tk := key\n\t\thash = detHash(typ, abi.NoEscape(unsafe.Pointer(&k)), m.seed)\n" +
			"\t} else if memHashAESImplemented && UseAeshash {\n\t\thash = memHash" + bits + "AES(",
		count: 3,
	}
}
