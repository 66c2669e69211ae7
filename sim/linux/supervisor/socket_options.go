//go:build linux && (amd64 || arm64)

package supervisor

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

type optionKey struct{ level, name int }

// settings are the options of a socket. Those that each read, write or poll needs have fields.
type settings struct {
	sendSize, receiveSize       int // 0 until the program sets it
	lowWater                    int
	sendTimeout, receiveTimeout int64
	linger                      unix.Linger
	congestion                  string
	multicastFrom               [4]byte
	numbers                     map[optionKey]int
}

func defaultSettings() settings {
	return settings{lowWater: 1, sendTimeout: never, receiveTimeout: never, congestion: "cubic"}
}

// initialNumbers are Linux's defaults that are not 0.
var initialNumbers = map[optionKey]int{
	{unix.SOL_SOCKET, unix.SO_INCOMING_CPU}: -1, {unix.SOL_SOCKET, unix.SO_MAX_PACING_RATE}: -1,
	{unix.SOL_TCP, unix.TCP_KEEPIDLE}: 7200, {unix.SOL_TCP, unix.TCP_KEEPINTVL}: 75, {unix.SOL_TCP, unix.TCP_KEEPCNT}: 9,
	{unix.SOL_TCP, unix.TCP_SYNCNT}: 6, {unix.SOL_TCP, unix.TCP_LINGER2}: 60, {unix.SOL_TCP, unix.TCP_QUICKACK}: 1,
	{unix.SOL_IP, unix.IP_TTL}: defaultHops, {unix.SOL_IP, unix.IP_MTU_DISCOVER}: unix.IP_PMTUDISC_WANT,
	{unix.SOL_IP, unix.IP_MULTICAST_TTL}: 1, {unix.SOL_IP, unix.IP_MULTICAST_LOOP}: 1, {unix.SOL_IP, unix.IP_MULTICAST_ALL}: 1,
	{unix.SOL_IPV6, unix.IPV6_UNICAST_HOPS}: defaultHops, {unix.SOL_IPV6, unix.IPV6_MTU_DISCOVER}: unix.IPV6_PMTUDISC_WANT,
	{unix.SOL_IPV6, unix.IPV6_MULTICAST_HOPS}: 1, {unix.SOL_IPV6, unix.IPV6_MULTICAST_LOOP}: 1, {unix.SOL_IPV6, unix.IPV6_MULTICAST_ALL}: 1,
	{unix.SOL_IPV6, unix.IPV6_AUTOFLOWLABEL}: 1,
}

func (s *settings) value(level, name int) int {
	if n, ok := s.numbers[optionKey{level, name}]; ok {
		return n
	}
	return initialNumbers[optionKey{level, name}]
}

func (s *settings) isOn(level, name int) bool { return s.value(level, name) != 0 }

func (s *settings) setNumber(level, name, n int) {
	if s.numbers == nil {
		s.numbers = map[optionKey]int{}
	}
	s.numbers[optionKey{level, name}] = n
}

// timeout returns SO_RCVTIMEO or SO_SNDTIMEO.
func (s *settings) timeout(option int) int64 {
	if option == unix.SO_SNDTIMEO {
		return s.sendTimeout
	}
	return s.receiveTimeout
}

// Sizes of buffers. Linux lets the send buffer of TCP grow when the socket is connected, and most on loopback.
const (
	defaultBuffer                       = 212992
	initialTCPSend, tcpReceive          = 16 << 10, 128 << 10
	remoteTCPSend, localTCPSend         = 256 << 10, 2560 << 10
	leastSend, leastReceive, mostBuffer = 4608, 2304, 4 << 20
)

func (s *socket) sendBuffer() int {
	switch {
	case s.sendSize != 0:
		return s.sendSize
	case !s.isTCP():
		return defaultBuffer
	case s.peer != nil:
		return localTCPSend
	case s.conn != nil:
		return remoteTCPSend
	}
	return initialTCPSend
}

func (s *socket) receiveBuffer() int {
	switch {
	case s.receiveSize != 0:
		return s.receiveSize
	case s.isTCP():
		return max(tcpReceive, 2*min(s.lowWater, mostBuffer))
	}
	return defaultBuffer
}

// leastRead returns the effective SO_RCVLOWAT.
func (s *socket) leastRead() int { return min(s.lowWater, s.receiveBuffer()/2) }

// socketOption is a row of options of one level, with what setsockopt and getsockopt do.
type socketOption struct {
	row
	keys []int
	// set gets the bytes of the value. Without it the option can only be read.
	set func(s *socket, key optionKey, b []byte) unix.Errno
	// get returns them. Without it the option can only be set.
	get func(s *socket, key optionKey) ([]byte, unix.Errno)
}

// optionLevel has the options of one level.
type optionLevel struct {
	name  string
	level int
	has   func(*socket) bool
	rows  []socketOption
}

func intBytes(n int) []byte { return le.AppendUint32(nil, uint32(n)) }

// intOf decodes a value of the type int. The options of IPv4 also take one byte.
func intOf(key optionKey, b []byte) (int, unix.Errno) {
	switch {
	case len(b) >= 4:
		return int(int32(le.Uint32(b))), 0
	case len(b) > 0 && key.level == unix.SOL_IP:
		return int(b[0]), 0
	}
	return 0, unix.EINVAL
}

// checked is an option with a number. check returns the number that getsockopt reports from then on.
func checked(r row, check func(s *socket, key optionKey, n int) (int, unix.Errno), keys ...int) socketOption {
	return socketOption{row: r, keys: keys,
		set: func(s *socket, key optionKey, b []byte) unix.Errno {
			n, no := intOf(key, b)
			if no == 0 {
				n, no = check(s, key, n)
			}
			if no == 0 {
				s.setNumber(key.level, key.name, n)
			}
			return no
		},
		get: func(s *socket, key optionKey) ([]byte, unix.Errno) { return intBytes(s.value(key.level, key.name)), 0 },
	}
}

// onOff is an option that is on or off.
func onOff(r row, keys ...int) socketOption {
	return checked(r, func(_ *socket, _ optionKey, n int) (int, unix.Errno) { return when(n != 0, 1), 0 }, keys...)
}

// ranged is an option with a number from least to most. If least is -1, that value restores the default.
func ranged(r row, least, most int, keys ...int) socketOption {
	return checked(r, func(_ *socket, key optionKey, n int) (int, unix.Errno) {
		if n == -1 && least == -1 {
			return initialNumbers[key], 0
		}
		return n, when(n < least || n > most, unix.EINVAL)
	}, keys...)
}

// anyNumber is an option that takes every number.
func anyNumber(r row, keys ...int) socketOption { return ranged(r, math.MinInt, math.MaxInt, keys...) }

// reported is a number that programs can only read.
func reported(names string, key int, get func(*socket) int) socketOption {
	return socketOption{row: simulated(names, free, nil, ""), keys: []int{key},
		get: func(s *socket, _ optionKey) ([]byte, unix.Errno) { return intBytes(get(s)), 0 }}
}

// privileged is an option that a process without capabilities cannot turn on.
func privileged(names string, no unix.Errno, keys ...int) socketOption {
	return checked(simulated(names, free, nil, "programs are not root, so they cannot set it"),
		func(_ *socket, _ optionKey, n int) (int, unix.Errno) { return 0, when(n != 0, no) }, keys...)
}

// dropped is an option whose value is not kept. getsockopt returns no bytes.
func dropped(r row, keys ...int) socketOption {
	return socketOption{row: r, keys: keys, set: func(*socket, optionKey, []byte) unix.Errno { return 0 },
		get: func(*socket, optionKey) ([]byte, unix.Errno) { return nil, 0 }}
}

// absent is an option that is refused as by a kernel without it.
func absent(names, note string, keys ...int) socketOption {
	return socketOption{row: refused(names, unix.ENOPROTOOPT, note).with(usual), keys: keys}
}

// probed marks a refused option that libraries try at their start, so that no report names it.
func (o socketOption) probed() socketOption {
	o.row = o.with(unnamed)
	return o
}

// then adds an effect to each change of an option.
func (o socketOption) then(effect func(*socket)) socketOption {
	set := o.set
	o.set = func(s *socket, key optionKey, b []byte) unix.Errno {
		no := set(s, key, b)
		if no == 0 {
			effect(s)
		}
		return no
	}
	return o
}

// unknownOption is the row of the values that Linux does not know either.
var unknownOption = refused("other options", unix.ENOPROTOOPT, "Linux does not know them, or only for other sockets").with(unnamed)

// socketOptionTables returns the tables of sockets, for the manual.
func socketOptionTables() (tables []*options) {
	for _, l := range optionLevels {
		table := &options{call: "setsockopt and getsockopt at " + l.name, other: unknownOption}
		for _, o := range l.rows {
			table.rows = append(table.rows, option{uint64(o.keys[0]), o.row})
		}
		tables = append(tables, table)
	}
	return append(tables, &messageFlagRows, &socketIoctls)
}

// findOption returns the row and the name of the option of a call, or the result of the call if that fails.
func (t *thread) findOption(s *socket) (o *socketOption, name string, ret int64) {
	i := slices.IndexFunc(optionLevels, func(l optionLevel) bool { return l.level == t.int(1) && l.has(s) })
	if i < 0 && (s.family == unix.AF_UNIX || s.family == unix.AF_INET && t.nr == unix.SYS_GETSOCKOPT) {
		return nil, "", fail(unix.EOPNOTSUPP)
	} else if i < 0 {
		return nil, "", fail(unknownOption.errno)
	}
	for j := range optionLevels[i].rows {
		o = &optionLevels[i].rows[j]
		if k := slices.Index(o.keys, t.int(2)); k >= 0 && o.class < classIgnored {
			return o, "", 0
		} else if k >= 0 {
			name = fmt.Sprint(callName(t.nr), " with ", strings.Fields(o.names)[k])
			if o.class == classRefused {
				ret = t.apply(&o.row, name)
			}
			return o, name, ret
		}
	}
	return nil, "", fail(unknownOption.errno)
}

func (t *thread) setsockopt(s *socket) int64 {
	const longest = 256
	if t.int(4) < 0 {
		return fail(unix.EINVAL)
	}
	o, name, ret := t.findOption(s)
	if ret != 0 {
		return ret
	} else if o.set == nil {
		return fail(unix.ENOPROTOOPT)
	}
	var b []byte
	if t.int(4) > 0 {
		b = t.load(t.required(t.arg[3]), min(t.int(4), longest))
	}
	if t.faulted {
		return fail(unix.EFAULT)
	}
	no := o.set(s, optionKey{t.int(1), t.int(2)}, b)
	if no == 0 && o.class == classIgnored && slices.ContainsFunc(b, func(c byte) bool { return c != 0 }) { // zeros turn it off
		t.ignore(name)
	}
	return fail(no)
}

func (t *thread) getsockopt(s *socket) int64 {
	room := int(int32(t.load32(t.required(t.arg[4]))))
	o, _, ret := t.findOption(s)
	switch {
	case ret != 0 || t.faulted:
		return ret
	case room < 0:
		return fail(unix.EINVAL)
	case o.get == nil:
		return fail(unix.ENOPROTOOPT)
	}
	b, no := o.get(s, optionKey{t.int(1), t.int(2)})
	if no != 0 {
		return fail(no)
	}
	b = b[:min(len(b), room)]
	if len(b) > 0 {
		t.store(t.required(t.arg[3]), b)
	}
	t.store32(t.arg[4], uint32(len(b)))
	return 0
}
