// Package situation (internal) chooses faults for brokers by what their runs show. A situation is a product of tables: a cause that
// starts a recovery, a step of that recovery or of ordinary work, and a fault at that step. The steps are the requests that earlier
// runs have sent, so the tables fit any release and any engine.
//
// A Search fills a plan with situations. A Survey follows its run, and tells the Search which steps exist and which situations
// have occurred.
//
// # Invariants
//
//   - a situation is ordinary faults, so its plan replays and shrinks without this package
//   - no fault begins before WarmUp, so all plans for one cluster can start from one copy
//   - a situation counts only if all its faults have begun within its time
//
// Not here: the cluster and its clients (scenario), runs and branches (sim/brokers), situations of services (sim/service).
package situation
