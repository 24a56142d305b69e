[assembly: Needs("mariadbd")]
