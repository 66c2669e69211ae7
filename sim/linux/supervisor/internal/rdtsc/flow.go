package rdtsc

// instructionsOf reports for each byte of a function whether an instruction begins there. It follows the jumps from the entry,
// so it skips data between the instructions.
func instructionsOf(function []byte) []bool {
	begins, hasSwitch := make([]bool, len(function)), false
	isInside := func(at int) bool { return 0 <= at && at < len(function) }
	for todo := []int{0}; len(todo) > 0; {
		at := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		if !isInside(at) || begins[at] {
			continue
		}
		in, ok := decode(function[at:])
		if !ok {
			continue
		}
		begins[at] = true
		next := at + in.size
		target := next + in.distance
		pushesData := in.kind == call && target > 0 && isInside(target) // such a call need not return
		switch {
		case in.kind == jump || pushesData:
			todo = append(todo, target)
		case in.kind == branch:
			todo = append(todo, target, next)
		case in.kind == indirectJump:
			hasSwitch = true
		case in.kind != stop:
			todo = append(todo, next)
		}
	}
	if hasSwitch {
		return withCases(function, begins)
	}
	return begins
}

// withCases adds the cases of a switch, whose addresses are in a table elsewhere. It decodes the function from its first byte to
// its last, and adds nothing if there is any sign of data.
func withCases(function []byte, reached []bool) []bool {
	begins := make([]bool, len(function))
	for at := 0; at < len(function); {
		in, ok := decode(function[at:])
		target := at + in.size + in.distance
		pointsInside := (in.kind == refers || in.kind == call) && 0 < target && target < len(function)
		if !ok || pointsInside {
			return reached
		}
		begins[at] = true
		at += in.size
	}
	for at := range reached {
		if reached[at] && !begins[at] {
			return reached
		}
	}
	return begins
}
