# It objects unless its input has the released fields.
input=$(cat)
for text in '"kind":"input"' '"kind":"record"' '"in":"invoices"' '"key":"key-1"' '"value":' '"acknowledged":true'; do
  case $input in *"$text"*) ;; *) echo "no $text" && exit 1 ;; esac
done
