package main

import (
	"encoding/binary"
	"fmt"
	"sort"
	"syscall"
	"unsafe"
	"runtime"
	"os"

	"github.com/twmb/franz-go/pkg/kmsg"
	"trial/sim"
)

var counts = map[string]int{}
var empty = map[string]int{}

func onFrame(f sim.Frame) {
	if f.Response { return }
	b := f.Data
	k := int16(binary.BigEndian.Uint16(b))
	who := "b"
	if f.From >= 100 { who = "c" }
	n := who + " " + kmsg.NameForKey(k)
	if k == 1 { l := int(binary.BigEndian.Uint16(b[8:])); if who=="b" { n += " " + string(b[10:10+min(l,4)]) } }
	counts[n]++
}
func dump() {
	var ks []string
	for k := range counts { ks = append(ks, k) }
	sort.Slice(ks, func(i, j int) bool { return counts[ks[i]] > counts[ks[j]] })
	for _, k := range ks { fmt.Println(counts[k], k) }
}
func init() {
	if os.Getenv("HUGE") != "" {
		b := make([]byte, 320<<20)
		_ = unsafe.Pointer(&b[0])
		fmt.Println(syscall.Madvise(b, 14))
		b = nil
		runtime.GC()
	}
}
