test "$OF_COMPOSE $OF_SERVICE $OF_TOP" = "1 2 3" && ../app -service get store:7000 && exec ../app -service $MISTAKE
