# Tells the plugin that the program has started.
$| = 1;
print "1\n";
