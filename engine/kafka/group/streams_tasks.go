package group

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"trial/engine/kafka/group/assign"
)

// The roles of a task, in the order of their lists in requests and records.
const (
	activeRole = iota
	standbyRole
	warmupRole // no assignor gives it yet
	numRoles
)

// task is a task in a role.
type task struct {
	assign.Task
	role int
}

func newTask(subtopology string, index int32, role int) task {
	return task{assign.Task{Subtopology: subtopology, Index: index}, role}
}

// taskSet has tasks, the active ones with the member epoch in which they were assigned.
type taskSet map[task]int32

func (s taskSet) has(t assign.Task, role int) bool {
	_, ok := s[task{t, role}]
	return ok
}

// sorted returns the tasks of a role.
func (s taskSet) sorted(role int) (list []assign.Task) {
	// unordered: the tasks are sorted below
	for t := range s {
		if t.role == role {
			list = append(list, t.Task)
		}
	}
	slices.SortStableFunc(list, assign.CompareTasks)
	return list
}

// ids returns the tasks of a role for a message. The result is not nil.
func (s taskSet) ids(role int) []kmsg.TaskIDs {
	list := []kmsg.TaskIDs{}
	for _, t := range s.sorted(role) {
		if n := len(list); n == 0 || list[n-1].SubtopologyID != t.Subtopology {
			list = append(list, kmsg.TaskIDs{SubtopologyID: t.Subtopology})
		}
		last := &list[len(list)-1]
		last.Partitions = append(last.Partitions, t.Index)
	}
	return list
}

// ownedTasks are the tasks that a member reports; nil if the request has no lists.
func ownedTasks(req *kmsg.StreamsGroupHeartbeatRequest) map[task]bool {
	if req.ActiveTasks == nil {
		return nil
	}
	owned := map[task]bool{}
	for role, list := range [numRoles][]kmsg.TaskIDs{req.ActiveTasks, req.StandbyTasks, req.WarmupTasks} {
		for _, ids := range list {
			for _, i := range ids.Partitions {
				owned[newTask(ids.SubtopologyID, i, role)] = true
			}
		}
	}
	return owned
}
