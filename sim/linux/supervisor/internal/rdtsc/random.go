package rdtsc

import (
	"bytes"
	"io"
)

// RandomOpcode is that of rdrand and rdseed. The next byte tells them from other instructions, and names the register.
const RandomOpcode = "\x0f\xc7"

// LongestRandom is the size of such an instruction with both prefixes.
const LongestRandom = 5

// Random is an rdrand or rdseed.
type Random struct {
	Prefixes int // the number of bytes before the opcode
	Register int // from 0 for rax to 15
	Bits     int
}

// Size returns the number of bytes of the instruction.
func (r Random) Size() int { return r.Prefixes + len(RandomOpcode) + 1 }

// DecodeRandom returns the instruction with which code begins. opcode is RandomOpcode, or the one that has replaced it.
func DecodeRandom(code []byte, opcode string) (r Random, ok bool) {
	const shortOperand, rex, wide, highRegister, firstModRM = 0x66, 0x40, 8, 1, 0xf0
	r.Bits = 32
	if len(code) > 0 && code[0] == shortOperand {
		r.Prefixes, r.Bits, code = 1, 16, code[1:]
	}
	if len(code) > 0 && code[0]&0xf0 == rex {
		if code[0]&wide != 0 {
			r.Bits = 64
		}
		r.Prefixes, r.Register, code = r.Prefixes+1, int(code[0]&highRegister)<<3, code[1:]
	}
	rest, ok := bytes.CutPrefix(code, []byte(opcode))
	if !ok || len(rest) == 0 || rest[0] < firstModRM {
		return r, false
	}
	r.Register |= int(rest[0] & 7)
	return r, true
}

// FindRandom is Find for rdrand and rdseed.
func FindRandom(file io.ReaderAt) []uint64 { return find(file, randomMatches) }

// randomMatches returns each match with and without the bytes before it, because they may only look like prefixes.
func randomMatches(code []byte) (all []int) {
	for _, at := range indexesOf(code, RandomOpcode) {
		for begin := max(at-2, 0); begin <= at; begin++ {
			if _, ok := DecodeRandom(code[begin:], RandomOpcode); ok {
				all = append(all, begin)
			}
		}
	}
	return all
}
