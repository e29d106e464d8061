// One entry of the table in web_files.c. FILE_PATH is the path from here. The compiler names the embedded file among
// the dependencies of the object file, so that a build notices its changes.
{
    &FILE_PATH[sizeof "../../../Web" - 1],
    (const unsigned char[]){
#embed FILE_PATH
    },
    sizeof (const unsigned char[]){
#embed FILE_PATH
    },
},
#undef FILE_PATH
