package assign

import (
	"cmp"
	"slices"

	"trial/internal/data/xslices"
	"trial/internal/kafka/javahash"
)

// NameSticky is the name of the assignor of streams groups (group.streams.assignors).
const NameSticky = "sticky"

// Task is the work of a subtopology on one partition of each of its input topics.
type Task struct {
	Subtopology string
	Index       int32
}

// CompareTasks orders tasks by subtopology, then by index.
func CompareTasks(a, b Task) int {
	return cmp.Or(cmp.Compare(a.Subtopology, b.Subtopology), cmp.Compare(a.Index, b.Index))
}

// Tasks are the tasks of a member. A standby task only keeps a copy of the state.
type Tasks struct{ Active, Standby []Task }

// Thread is a member of a streams group, with the tasks that it has now.
type Thread struct {
	Process string
	Tasks
	Stored []Task // tasks of which it has state on its disk
}

// Sticky assigns tasks to the members of a streams group, and returns those of each member (StickyTaskAssignor). A task
// goes to a member that has its state, unless that has its share already; otherwise to the process with the fewest
// tasks for each thread. Stateful tasks also get standby tasks, each in another process, as far as there are processes.
func Sticky(threads []Thread, tasks, stateful []Task, standbys int) []Tasks {
	if len(threads) == 0 {
		return nil
	}
	s := newSticky(threads)
	standbys = min(standbys, s.processes.Len()-1)
	s.active, s.total = quota{len(tasks), len(threads)}, quota{len(tasks) + standbys*len(stateful), len(threads)}

	left := byIndex(tasks) // a member that keeps only some tasks has some of each subtopology
	for _, had := range []map[Task][]int{s.ran, s.copied} {
		left = xslices.Filter(left, func(t Task) bool { return !s.giveBack(t, had[t], true) })
	}
	slices.SortStableFunc(left, CompareTasks)
	for n, t := range left {
		i := s.leastLoaded(t, s.all)
		s.give(i, t, true)
		s.processOf[i].turn = len(threads) + n
	}

	left = nil
	for _, t := range slices.Backward(byIndex(stateful)) {
		for range standbys {
			if !s.giveBack(t, s.ran[t], false) && !s.giveBack(t, s.copied[t], false) {
				left = append(left, t)
			}
		}
	}
	slices.SortStableFunc(left, CompareTasks)
	for _, t := range slices.Backward(left) {
		s.give(s.leastLoaded(t, s.all), t, false)
	}
	return s.result
}

func byIndex(tasks []Task) []Task {
	return slices.SortedStableFunc(slices.Values(tasks), func(a, b Task) int { return cmp.Or(cmp.Compare(a.Index, b.Index), CompareTasks(a, b)) })
}

// sticky is an assignment in progress. It names threads by their position.
type sticky struct {
	all           []int
	processOf     []*process
	processes     *javahash.Map[string, *process]
	ran, copied   map[Task][]int // threads that had a task as an active one, and others that have its state
	active, total quota
	result        []Tasks
}

type process struct {
	turn    int // among equally loaded processes, the lowest gets the next task
	threads int
	has     map[Task]bool
}

// quota divides tasks among the threads that do not have their share yet.
type quota struct{ tasks, threads int }

func (q *quota) share() int { return ceilDiv(q.tasks, max(q.threads, 1)) }

// reached takes a thread out of the division if it now has its share.
func (q *quota) reached(load int) {
	if load == q.share() {
		q.tasks, q.threads = q.tasks-load, q.threads-1
	}
}

func newSticky(threads []Thread) *sticky {
	s := &sticky{processes: javahash.NewMapOf[string, *process](javahash.String, len(threads)), ran: map[Task][]int{}, copied: map[Task][]int{}, result: make([]Tasks, len(threads))}
	for i, m := range threads {
		p := s.processes.GetOrPut(m.Process, func() *process { return &process{has: map[Task]bool{}} })
		p.threads++
		s.all, s.processOf = append(s.all, i), append(s.processOf, p)
		for _, t := range m.Active {
			s.ran[t] = append(s.ran[t], i)
		}
		for _, t := range m.Standby { // they have priority over state that nobody updates
			s.copied[t] = slices.Insert(s.copied[t], 0, i)
		}
		for _, t := range m.Stored {
			s.copied[t] = append(s.copied[t], i)
		}
	}
	for turn, id := range s.processes.Keys() {
		s.processes.Get(id).turn = turn
	}
	return s
}

func (s *sticky) load(i int) int { return len(s.result[i].Active) + len(s.result[i].Standby) }

// leastLoaded chooses among the threads whose process does not have a task; -1 if there is none.
func (s *sticky) leastLoaded(t Task, among []int) int {
	lighter := func(i, j int) bool {
		p, q := s.processOf[i], s.processOf[j]
		return cmp.Or(cmp.Compare(len(p.has)*q.threads, len(q.has)*p.threads), cmp.Compare(p.turn, q.turn), cmp.Compare(s.load(i), s.load(j))) < 0
	}
	best := -1
	for _, i := range among {
		if !s.processOf[i].has[t] && (best < 0 || lighter(i, best)) {
			best = i
		}
	}
	return best
}

// giveBack gives a task to one of the threads that had it, if the balance allows that.
func (s *sticky) giveBack(t Task, had []int, active bool) bool {
	i, q := s.leastLoaded(t, had), &s.total
	if active {
		q = &s.active
	}
	if i < 0 || s.load(i) >= q.share() {
		return false
	}
	s.give(i, t, active)
	return true
}

func (s *sticky) give(i int, t Task, active bool) {
	s.processOf[i].has[t] = true
	if r := &s.result[i]; active {
		r.Active = append(r.Active, t)
		s.active.reached(s.load(i))
	} else {
		r.Standby = append(r.Standby, t)
	}
	s.total.reached(s.load(i))
}
