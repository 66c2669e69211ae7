package commands

import (
	"testing"

	"trial/internal/cli"
	"trial/tests/internal/detect"
	"trial/tests/internal/simruntest"
	"trial/tests/internal/suite"
)

func TestAHuntAimsInModeLossless(t *testing.T) {
	detect.Resume(t)
	t.Parallel()
	simruntest.NewFolder(t, suite.Simrun(t)).Expect("hunt --seeds 1 --acks 1 --scenario calm --virtual 3s --mode lossless", cli.ExitFail, "LOSS")
}
