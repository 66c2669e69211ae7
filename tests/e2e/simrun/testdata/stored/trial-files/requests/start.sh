test "$1 $PORT $SERVER_PORT" = "8080 8080 8080" && exec ../app -service api early
