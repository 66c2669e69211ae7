package run

import "trial/sim/cluster/world"

// ToolsOf returns the tools of the engine on which a stage runs, or nil.
func ToolsOf(s *Stage) world.Tools {
	tools, _ := s.run.Other.(world.Tools)
	return tools
}
