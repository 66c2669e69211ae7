test "$MODE" = quick && exec ../app -service print
