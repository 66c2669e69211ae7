package rdtsc

import "encoding/binary"

// The length of an instruction follows from its opcode map, so this decoder needs no list of instructions. That of
// golang.org/x/arch lacks endbr64, with which many distributions begin each function.

// kind says where the program continues after an instruction.
type kind int

const (
	plain  kind = iota
	refers      // plain, with an operand that is relative to rip
	branch
	jump
	call
	indirectJump
	stop // a return or a trap
)

type instruction struct {
	size     int
	kind     kind
	distance int // from its end to its target or operand
}

// The opcode maps say what follows an opcode in 64-bit mode:
//
//	.  nothing              m  ModRM                      p  it is a prefix
//	b  1 byte               B  ModRM and 1 byte           r  it is a REX prefix
//	z  2 or 4 bytes         Z  ModRM and 2 or 4 bytes     x  it selects another map
//	v  2, 4 or 8 bytes      t  B for test, else m         !  it is invalid, or not for programs
//	w  2 bytes              T  Z for test, else m         j  a distance of 1 byte
//	e  3 bytes              a  an address                 J  a distance of 4 bytes
const (
	firstMap = "" +
		"mmmmbz!!mmmmbz!x" + "mmmmbz!!mmmmbz!!" + "mmmmbzp!mmmmbzp!" + "mmmmbzp!mmmmbzp!" +
		"rrrrrrrrrrrrrrrr" + "................" + "!!xmppppzZbB...." + "jjjjjjjjjjjjjjjj" +
		"BZ!Bmmmmmmmmmmmm" + "..........!....." + "aaaa....bz......" + "bbbbbbbbvvvvvvvv" +
		"BBw.xxBZe.w..b!." + "mmmm!!!.mmmmmmmm" + "jjjjbbbbJJ!j...." + "p.pp..tT......mm"
	map0F = "" +
		"mmmm!.!!!!!.!m!!" + "mmmmmmmmmmmmmmmm" + "!!!!!!!!mmmmmmmm" + "......!!x!x!!!!!" +
		"mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "BBBBmmm.!!mmmmmm" +
		"JJJJJJJJJJJJJJJJ" + "mmmmmmmmmmmmmmmm" + "...mBm!!..!mBmmm" + "mmmmmmmmmmBmmmmm" +
		"mmBmBBBm........" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmmm" + "mmmmmmmmmmmmmmm!"
)

const longestInstruction = 15

// decode returns the first instruction of code. ok is false if it is unknown or incomplete.
func decode(code []byte) (in instruction, ok bool) {
	var b [3 * longestInstruction]byte // the zeros at its end save checks of the length
	available := copy(b[:longestInstruction], code)
	at, operandSize, addressSize := prefixes(b[:])
	opcode, form, n := opcodeOf(b[at:])
	at += n
	extension := b[at] >> 3 & 7 // of the opcode, if a ModRM byte follows
	isXOP := opcode == 0x8f && extension != 0
	if isTest := extension < 2; !isTest && (form == 't' || form == 'T') {
		form = 'm'
	}
	in.kind = kindOf(opcode, form, extension)
	switch form {
	case 'm', 'B', 'Z', 't', 'T':
		if isRelative := b[at]&0xc7 == 5; isRelative {
			in.kind, in.distance = max(in.kind, refers), int(int32(binary.LittleEndian.Uint32(b[at+1:])))
		}
		at += modRMSize(b[at], b[at+1])
	}
	switch form {
	case '.', 'm':
	case 'b', 'B', 't':
		at++
	case 'w':
		at += 2
	case 'e':
		at += 3
	case 'z', 'Z', 'T':
		at += min(operandSize, 4)
	case 'v':
		at += operandSize
	case 'a':
		at += addressSize
	case 'j':
		in.distance, at = int(int8(b[at])), at+1
	case 'J':
		in.distance, at = int(int32(binary.LittleEndian.Uint32(b[at:]))), at+4
	default:
		return in, false
	}
	in.size = at
	return in, at <= available && !isXOP
}

// prefixes returns their number, and the sizes that they select.
func prefixes(b []byte) (n, operandSize, addressSize int) {
	operandSize, addressSize = 4, 8
	for ; firstMap[b[n]] == 'p' || firstMap[b[n]] == 'r'; n++ {
		switch b[n] {
		case 0x66:
			operandSize = 2
		case 0x67:
			addressSize = 4
		}
	}
	if isWide := n > 0 && b[n-1]&0xf8 == 0x48; isWide {
		operandSize = 8
	}
	return n, operandSize, addressSize
}

// opcodeOf returns the opcode with the number of its map in the second byte, its letter in that map, and its size.
func opcodeOf(b []byte) (opcode int, form byte, size int) {
	var table byte
	switch {
	case firstMap[b[0]] != 'x':
		return int(b[0]), firstMap[b[0]], 1
	case b[0] == 0xc5: // VEX
		table, size = 1, 3
	case b[0] == 0xc4:
		table, size = b[1]&31, 4
	case b[0] == 0x62: // EVEX
		table, size = b[1]&7, 5
	case b[1] == 0x38:
		table, size = 2, 3
	case b[1] == 0x3a:
		table, size = 3, 3
	default:
		table, size = 1, 2
	}
	last := b[size-1]
	forms := [32]byte{1: map0F[last], 2: 'm', 3: 'B'}
	return int(table)<<8 | int(last), forms[table], size
}

func kindOf(opcode int, form, extension byte) kind {
	switch opcode {
	case 0xe8:
		return call
	case 0xe9, 0xeb:
		return jump
	case 0xc2, 0xc3, 0xca, 0xcb, 0xcf, 0xcc, 0xf4, 0x10b, 0x1b9: // the returns, int3, hlt, ud2, ud1
		return stop
	}
	switch {
	case form == 'j' || form == 'J':
		return branch
	case opcode == 0xff && (extension == 4 || extension == 5):
		return indirectJump
	}
	return plain
}

// modRMSize returns the size of a ModRM byte with its SIB byte and its displacement.
func modRMSize(modRM, sib byte) int {
	mode, base, size := modRM>>6, modRM&7, 1
	if hasSIB := mode != 3 && base == 4; hasSIB {
		base, size = sib&7, 2
	}
	switch {
	case mode == 1:
		return size + 1
	case mode == 2 || mode == 0 && base == 5:
		return size + 4
	}
	return size
}
