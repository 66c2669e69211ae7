package page_test

import (
	"testing"

	"trial/internal/testkit/pagetest"
)

func TestPagesInABrowser(t *testing.T) { pagetest.Run(t, ".", nil, "test/*.test.mjs") }
