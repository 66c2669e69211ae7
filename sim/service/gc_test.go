package service

import "trial/internal/lessgc"

func init() { lessgc.Set() }
